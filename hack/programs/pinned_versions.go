package programs

import (
	"runtime"
	"strings"
)

// The versions of Kubernetes: the one that is available ready-made from every source, and the one
// that hack/cluster/parts pins.
const (
	readyKubernetes  = "1.34.3"
	sourceKubernetes = "1.37.3"
)

// envtestRelease is the tag of the control plane that controller-tools publishes for tests.
const envtestRelease = "envtest-v1.34.1"

const (
	clusterModule    = "hack/cluster/parts"
	kubeCommands     = "k8s.io/kubernetes/cmd/"
	containerdModule = "github.com/containerd/containerd/v2/"
	platform         = runtime.GOOS + "-" + runtime.GOARCH
)

// uname is the platform as some downloads spell it, such as Linux_x86_64.
var uname = strings.NewReplacer("linux-", "Linux_", "darwin-", "Darwin_", "amd64", "x86_64").Replace(platform)

// Envtest is a control plane for tests: kube-apiserver, etcd and kubectl.
var Envtest = &Set{
	name: "envtest", programs: []string{"kube-apiserver", "etcd", "kubectl"}, kubernetes: true,
	variable: "KUBEBUILDER_ASSETS", versionFlag: "--version", oldest: "v1.34",
	downloads: []download{release("kubernetes-sigs/controller-tools", envtestRelease,
		envtestRelease+"-"+platform+".tar.gz", envtestRelease+"-"+platform+".tar.gz.sha512")},
	conda: []string{
		"kubernetes-server=" + readyKubernetes, "kubernetes-client=" + readyKubernetes, "etcd=3.4.16",
	},
	build: build{
		module: clusterModule, minutes: 10, flags: kubernetesFlags(),
		packages: []string{kubeCommands + "kube-apiserver", "go.etcd.io/etcd/server/v3", kubeCommands + "kubectl"},
	},
}

// Etcd is the version that Kubernetes 1.34 is shipped with, for the fleet's benchmark. With an etcd before
// 3.4.31 or 3.5.13, the API server can't serve a consistent list from its cache.
var Etcd = &Set{
	name: "etcd", programs: []string{"etcd"}, versionFlag: "--version", oldest: "v3.6",
	build: build{module: "hack/tools/etcd", minutes: 2, packages: []string{"go.etcd.io/etcd/server/v3"}},
}

var kubernetesPrograms = []string{
	"kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy", "kubectl",
}

// Kubernetes is the control plane, the node programs and kubectl of the local cluster.
var Kubernetes = &Set{
	name: "kubernetes", programs: kubernetesPrograms, kubernetes: true, versionFlag: "--version", oldest: "v1.34",
	downloads: kubernetesDownloads(),
	conda:     []string{"kubernetes-server=" + readyKubernetes, "kubernetes-client=" + readyKubernetes},
	build: build{
		module:   clusterModule,
		minutes:  15,
		flags:    kubernetesFlags(),
		packages: prefixed(kubeCommands, kubernetesPrograms...),
	},
}

// Helm is helm 4.
var Helm = &Set{
	name: "helm", programs: []string{"helm"}, versionFlag: "version", oldest: "v4.0",
	downloads: []download{withChecksumFile("https://get.helm.sh/helm-v4.2.0-"+platform+".tar.gz", ".sha256sum")},
	conda:     []string{"kubernetes-helm=4.2.0"},
	build:     build{module: "hack/tools", minutes: 5, packages: []string{"helm.sh/helm/v4/cmd/helm"}},
}

// Prometheus is prometheus and promtool.
var Prometheus = &Set{
	name: "prometheus", programs: []string{"prometheus", "promtool"}, versionFlag: "--version", oldest: "v2.42",
	downloads: []download{
		release("prometheus/prometheus", "v3.5.0", "prometheus-3.5.0."+platform+".tar.gz", "sha256sums.txt"),
	},
	build: build{
		module: "daemon/test/integration", minutes: 6, flags: []string{"-tags=remove_all_sd"},
		packages: prefixed("github.com/prometheus/prometheus/cmd/", "prometheus", "promtool"),
	},
}

// Alertmanager is Prometheus' alertmanager.
var Alertmanager = &Set{
	name: "alertmanager", programs: []string{"alertmanager"}, versionFlag: "--version", oldest: "v0.25",
	downloads: []download{
		release("prometheus/alertmanager", "v0.28.1", "alertmanager-0.28.1."+platform+".tar.gz", "sha256sums.txt"),
	},
	build: build{
		module:   "hack/tools/alertmanager",
		minutes:  3,
		packages: []string{"github.com/prometheus/alertmanager/cmd/alertmanager"},
	},
}

// Z3 is the SMT solver that proves the formulas of the loss limits.
var Z3 = &Set{
	name: "z3", programs: []string{"z3"}, versionFlag: "--version", oldest: "v4.8",
	conda: []string{"z3-solver=4.16.0.0"},
}

// SeaweedFS and MinIO are the S3 servers that tests archive ledgers to.
var (
	SeaweedFS = &Set{name: "seaweedfs", programs: []string{"weed"}, conda: []string{"seaweedfs=4.18"}}
	MinIO     = &Set{name: "minio", programs: []string{"minio"}, conda: []string{"minio-server=2025.01.20.14.49.07"}}
)

// Compose is Docker Compose, which the test of the compose file runs on Podman.
var Compose = &Set{name: "compose", programs: []string{"docker-compose"}, conda: []string{"docker-compose=5.5.1"}}

// All lists every set.
var All = []*Set{Envtest, Etcd, Kubernetes, Helm, Prometheus, Alertmanager, Z3, SeaweedFS, MinIO, ArgoCD, Compose, {
	// It must be built with the project's version of Go, and conda-forge's build is older.
	name: "golangci-lint", programs: []string{"golangci-lint"}, versionFlag: "version", oldest: "v2.16",
	downloads: []download{
		release("golangci/golangci-lint", "v2.16.0", "golangci-lint-2.16.0-"+platform+".tar.gz",
			"golangci-lint-2.16.0-checksums.txt"),
	},
	build: build{
		module:   "hack/tools/lint",
		minutes:  5,
		packages: []string{"github.com/golangci/golangci-lint/v2/cmd/golangci-lint"},
	},
}, {
	// The four tools of a release never come from PATH, because another version may write other bytes.
	name: "goreleaser", programs: []string{"goreleaser"},
	downloads: []download{release("goreleaser/goreleaser", "v2.11.2", "goreleaser_"+uname+".tar.gz", "checksums.txt")},
	conda:     []string{"goreleaser=2.11.2"},
}, {
	name: "cosign", programs: []string{"cosign"},
	downloads: []download{release("sigstore/cosign", "v3.0.4", "cosign-"+platform, "cosign_checksums.txt")},
	conda:     []string{"cosign=3.0.4"},
}, {
	name: "syft", programs: []string{"syft"},
	downloads: []download{release("anchore/syft", "v1.44.0",
		"syft_1.44.0_"+runtime.GOOS+"_"+runtime.GOARCH+".tar.gz", "syft_1.44.0_checksums.txt")},
	conda: []string{"syft=1.44.0"},
}, {
	name: "crane", programs: []string{"crane"},
	downloads: []download{
		release("google/go-containerregistry", "v0.21.6", "go-containerregistry_"+uname+".tar.gz", "checksums.txt"),
	},
	conda: []string{"crane=0.21.6"},
}, {
	// It can't print its version, so a copy in PATH is not used. Its makers publish no programs.
	name: "go-licenses", programs: []string{"go-licenses"}, variable: "GO_LICENSES_DIR",
	conda: []string{"go-licenses=2.0.1"},
	build: build{module: "hack/tools/licenses", minutes: 1, packages: []string{"github.com/google/go-licenses/v2"}},
}, {
	// It is not written in Go, and its makers publish no checksums.
	name: "shellcheck", programs: []string{"shellcheck"}, versionFlag: "--version", oldest: "v0.9",
	conda: []string{"shellcheck=0.11.0"},
}, {
	name: "actionlint", programs: []string{"actionlint"}, versionFlag: "-version", oldest: "v1.7",
	downloads: []download{release("rhysd/actionlint", "v1.7.12",
		"actionlint_1.7.12_"+runtime.GOOS+"_"+runtime.GOARCH+".tar.gz", "actionlint_1.7.12_checksums.txt")},
	conda: []string{"actionlint=1.7.12"},
}, {
	// Other versions of these two have other rules, so a copy in PATH is not used.
	name: "ruff", programs: []string{"ruff"}, variable: "RUFF_DIR", conda: []string{"ruff=0.16.9"},
}, {
	name: "mypy", programs: []string{"mypy"}, variable: "MYPY_DIR", conda: []string{"mypy=2.3.0", "python=3.11"},
}, {
	name: "node", programs: []string{"node", "npm"}, versionFlag: "--version", oldest: "v26.0",
	conda: []string{"nodejs=26.10.0"},
}, {
	// A mkdocs in PATH needs the theme Material in its own Python environment.
	name: "mkdocs", programs: []string{"mkdocs"}, versionFlag: "--version", oldest: "v1.6",
	conda: []string{
		"mkdocs-material=9.7.6", "mkdocs=1.6.1", "pymdown-extensions=10.21", "markdown=3.11", "pygments=2.21.0",
		"python=3.12",
	},
}, {
	// Image volumes need containerd 2.1. conda-forge has none.
	name:        "containerd",
	programs:    []string{"containerd", "containerd-shim-runc-v2", "ctr"},
	versionFlag: "--version",
	oldest:      "v2.1",
	downloads: []download{withChecksumFile(
		"https://github.com/containerd/containerd/releases/download/v2.4.2/containerd-static-2.4.2-"+platform+".tar.gz",
		".sha256sum")},
	build: build{
		module:   clusterModule,
		minutes:  2,
		flags:    []string{"-ldflags=-s -w -X " + containerdModule + "version.Version=v2.4.2"},
		packages: prefixed(containerdModule+"cmd/", "containerd", "containerd-shim-runc-v2", "ctr"),
	},
}, {
	name: "runc", programs: []string{"runc"}, versionFlag: "--version", oldest: "v1.2",
	downloads: []download{release("opencontainers/runc", "v1.5.2", "runc."+runtime.GOARCH, "runc.sha256sum")},
	conda:     []string{"runc=1.4.1"},
	// Without libseccomp, and so cgo, no pod with a seccomp profile starts.
	build: build{
		module: clusterModule, minutes: 1, cgo: true, packages: []string{"github.com/opencontainers/runc"},
		flags: []string{"-tags=seccomp,netgo,osusergo", "-ldflags=-s -w -X main.version=1.5.2"},
	},
}, {
	// It runs in an empty image, so a copy in PATH, which may be linked dynamically, is not used.
	name: "coredns", programs: []string{"coredns"},
	downloads: []download{withChecksumFile(
		"https://github.com/coredns/coredns/releases/download/v1.15.0/coredns_1.15.0_linux_"+runtime.GOARCH+".tgz",
		".sha256")},
	conda: []string{"coredns=1.8.4"},
	build: build{module: clusterModule, minutes: 2, packages: []string{"./coredns"}},
}}

func prefixed(prefix string, names ...string) (all []string) {
	for _, name := range names {
		all = append(all, prefix+name)
	}
	return all
}

func withChecksumFile(url, suffix string) download {
	return download{url: url, checksums: url + suffix}
}

// release is a file of a GitHub release, and the file there that lists its checksum.
func release(repository, tag, file, checksums string) download {
	base := "https://github.com/" + repository + "/releases/download/" + tag + "/"
	return download{url: base + file, checksums: base + checksums}
}

func kubernetesDownloads() (all []download) {
	for _, url := range prefixed("https://dl.k8s.io/release/v"+readyKubernetes+"/bin/linux/"+runtime.GOARCH+"/",
		kubernetesPrograms...) {
		all = append(all, withChecksumFile(url, ".sha256"))
	}
	return all
}

// kubernetesFlags stamps the version. Without it the API server reports v0.0.0, and version skew
// checks fail.
func kubernetesFlags() []string {
	ldflags := "-ldflags=-s -w"
	for _, pkg := range []string{"k8s.io/component-base/version", "k8s.io/client-go/pkg/version"} {
		ldflags += strings.Join(prefixed(" -X "+pkg+".", "gitMajor=1",
			"gitMinor="+strings.Split(sourceKubernetes, ".")[1], "gitVersion=v"+sourceKubernetes, "gitCommit=module",
			"gitTreeState=clean", "buildDate=2026-11-01T00:00:00Z"), "")
	}
	return []string{"-tags=selinux,grpcnotrace", ldflags}
}

// quickFlags compile the largest modules without inlining and debug data, which saves minutes.
// Libraries that the operator uses too are not listed, so Go compiles those only once.
func quickFlags() (flags []string) {
	for _, module := range strings.Fields(`k8s.io/kubernetes k8s.io/kubectl k8s.io/apiserver k8s.io/kube-aggregator
		k8s.io/cloud-provider k8s.io/controller-manager k8s.io/dynamic-resource-allocation
		github.com/containerd github.com/coredns github.com/google/cel-go go.etcd.io`) {
		flags = append(flags, "-gcflags="+module+"/...=-l -dwarf=false")
	}
	// make bench-scale compares the operator with the StatefulSet controller, which keeps its speed.
	return append(flags, prefixed("-gcflags=k8s.io/kubernetes/pkg/controller", "=", "/statefulset=", "/history=")...)
}
