# Writes the configuration files of a node's daemons to $run/node-N.
# shellcheck shell=bash

# write_node_config N
write_node_config() {
  local name=node-$1 dir=$run/node-$1
  mkdir -p "$dir/cni"
  # Names outside the cluster do not resolve. This machine's own resolv.conf must not get in.
  echo "nameserver $node_net.1" >"$dir/resolv.conf"

  cat >"$dir/cni/10-pods.conflist" <<END
{"cniVersion": "1.0.0", "name": "pods", "plugins": [
  {"type": "bridge", "bridge": "cni0", "isGateway": true, "ipMasq": false, "hairpinMode": true,
   "ipam": {"type": "host-local", "ranges": [[{"subnet": "$pod_net.$1.0/24"}]], "routes": [{"dst": "0.0.0.0/0"}]}},
  {"type": "portmap", "capabilities": {"portMappings": true}}]}
END

  # A registry on this machine's port 5000 needs no certificate.
  mkdir -p "$dir/registries/$node_net.1:5000"
  echo "server = \"http://$node_net.1:5000\"" >"$dir/registries/$node_net.1:5000/hosts.toml"

  cat >"$dir/containerd.toml" <<END
version = 3
oom_score = 0
[grpc]
  address = "/run/containerd/containerd.sock"
[plugins."io.containerd.internal.v1.opt"]
  path = "/var/lib/containerd-opt"
[plugins."io.containerd.cri.v1.images"]
  snapshotter = "$snapshotter"
  [plugins."io.containerd.cri.v1.images".pinned_images]
    sandbox = "localhost/pause:v1"
  [plugins."io.containerd.cri.v1.images".registry]
    config_path = "$dir/registries"
[plugins."io.containerd.cri.v1.runtime"]
  restrict_oom_score_adj = true
  [plugins."io.containerd.cri.v1.runtime".cni]
    bin_dirs = ["/usr/lib/cni"]
    conf_dir = "$dir/cni"
  [plugins."io.containerd.cri.v1.runtime".containerd]
    default_runtime_name = "runc"
    [plugins."io.containerd.cri.v1.runtime".containerd.runtimes.runc]
      runtime_type = "io.containerd.runc.v2"
END

  # All nodes share this machine's disk. So a full disk must not evict pods, and it must not remove
  # images, which can't be pulled again.
  cat >"$dir/kubelet.yaml" <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: false}, webhook: {enabled: true}, x509: {clientCAFile: $run/pki/ca.crt}}
authorization: {mode: Webhook}
tlsCertFile: $run/pki/$name.crt
tlsPrivateKeyFile: $run/pki/$name.key
clusterDNS: [$dns_ip]
clusterDomain: cluster.local
resolvConf: $dir/resolv.conf
cgroupDriver: cgroupfs
cgroupRoot: /taudaemon/$name
failCgroupV1: false
featureGates: {ImageVolume: true} # off by default in 1.34
failSwapOn: false
oomScoreAdj: 0
volumePluginDir: /var/lib/kubelet/volume-plugins
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 100Mi, nodefs.available: 0%, nodefs.inodesFree: 0%, imagefs.available: 0%}
END

  # Connection tracking limits are of the whole machine. They stay as they are.
  cat >"$dir/kube-proxy.yaml" <<END
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
mode: nftables
clusterCIDR: $pod_net.0.0/16
clientConnection: {kubeconfig: $run/pki/kube-proxy.kubeconfig}
conntrack: {maxPerCore: 0, min: 0, tcpEstablishedTimeout: 0s, tcpCloseWaitTimeout: 0s}
END
}

# choose_snapshotter chooses overlayfs, or plain copies if the disk can't hold an overlay. That is
# so if this machine is itself a container on an overlay.
snapshotter=overlayfs
choose_snapshotter() {
  local dir=$run/overlay-try
  mkdir -p "$dir"/{lower,upper,work,merged}
  if ! unshare --mount \
    mount -t overlay -o "lowerdir=$dir/lower,upperdir=$dir/upper,workdir=$dir/work" overlay "$dir/merged" 2>/dev/null; then
    snapshotter=native
    say "no overlay file system on this disk: containers get plain copies of their images"
  fi
  rm -rf "$dir"
}
