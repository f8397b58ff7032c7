package simulated

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// This file makes a folder for each volume of a pod.

// kubeconfigFile, in a pod's folder, stands in for a token that Kubernetes mounts automatically.
const kubeconfigFile = "kubeconfig"

// files holds the content of files by their relative paths.
type files map[string][]byte

// mount makes the container's volumes, or brings their files up to date.
func (w *worker) mount(ctx context.Context) error {
	if err := os.MkdirAll(w.dir, 0o700); err != nil {
		return err
	}
	mounts := map[string]string{}
	for _, m := range w.container().VolumeMounts {
		i := slices.IndexFunc(w.pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == m.Name })
		dir, err := w.volume(ctx, &w.pod.Spec.Volumes[i])
		if err != nil {
			return fmt.Errorf("volume %s: %w", m.Name, err)
		}
		mounts[m.MountPath] = filepath.Join(dir, m.SubPath)
	}
	w.mu.Lock()
	w.mounts = mounts
	w.mu.Unlock()
	if w.hasKubeconfig() {
		return w.writeKubeconfig(ctx)
	}
	return nil
}

// mounted reports whether a pod has a folder as a volume.
func (n *Node) mounted(dir string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, w := range n.workers {
		w.mu.Lock()
		found := slices.Contains(slices.Collect(maps.Values(w.mounts)), dir)
		w.mu.Unlock()
		if found {
			return true
		}
	}
	return false
}

// volume makes one volume, and returns its folder.
func (w *worker) volume(ctx context.Context, v *corev1.Volume) (string, error) {
	dir := filepath.Join(w.dir, "volumes", v.Name)
	var sources []corev1.VolumeProjection
	switch {
	case v.EmptyDir != nil:
	case v.PersistentVolumeClaim != nil:
		claim := &corev1.PersistentVolumeClaim{}
		if err := w.get(ctx, v.PersistentVolumeClaim.ClaimName, claim); err != nil {
			return "", err
		}
		dir = w.node.claimDir(claim)
		if claim.DeletionTimestamp != nil && !w.node.mounted(dir) {
			return "", fmt.Errorf("claim %s is being deleted", claim.Name)
		}
	case v.ConfigMap != nil:
		sources = append(sources, corev1.VolumeProjection{ConfigMap: &corev1.ConfigMapProjection{
			LocalObjectReference: v.ConfigMap.LocalObjectReference,
			Items:                v.ConfigMap.Items,
			Optional:             v.ConfigMap.Optional,
		}})
	case v.Secret != nil:
		sources = append(sources, corev1.VolumeProjection{Secret: &corev1.SecretProjection{
			LocalObjectReference: corev1.LocalObjectReference{Name: v.Secret.SecretName},
			Items:                v.Secret.Items,
			Optional:             v.Secret.Optional,
		}})
	case v.Projected != nil:
		sources = v.Projected.Sources
	default:
		return "", errors.New("the simulated node has no volumes of this kind")
	}
	content := files{}
	for _, source := range sources {
		part, err := w.project(ctx, source)
		if err != nil {
			return "", err
		}
		maps.Copy(content, part)
	}
	return dir, content.write(dir)
}

func (w *worker) get(ctx context.Context, name string, into client.Object) error {
	return w.node.live.Get(ctx, client.ObjectKey{Namespace: w.pod.Namespace, Name: name}, into)
}

// project returns the files that one source puts into a volume.
func (w *worker) project(ctx context.Context, source corev1.VolumeProjection) (files, error) {
	switch {
	case source.ConfigMap != nil:
		found := &corev1.ConfigMap{}
		err := w.get(ctx, source.ConfigMap.Name, found)
		data := files{}
		maps.Copy(data, found.BinaryData)
		for key, text := range found.Data {
			data[key] = []byte(text)
		}
		return data.selected(source.ConfigMap.Items, ptr.Deref(source.ConfigMap.Optional, false), err)
	case source.Secret != nil:
		found := &corev1.Secret{}
		err := w.get(ctx, source.Secret.Name, found)
		return files(found.Data).selected(source.Secret.Items, ptr.Deref(source.Secret.Optional, false), err)
	case source.ServiceAccountToken != nil:
		token, err := w.token(ctx)
		return files{source.ServiceAccountToken.Path: token}, err
	case source.DownwardAPI != nil: // The operator asks only for the namespace.
		return files{"namespace": []byte(w.pod.Namespace)}, nil
	}
	return nil, errors.New("the simulated node has no projections of this kind")
}

// selected returns the keys that items name, under their paths, or all keys if there are no items. err
// is the error of reading them. What is optional may be missing.
func (f files) selected(items []corev1.KeyToPath, optional bool, err error) (files, error) {
	if optional && apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil || len(items) == 0 {
		return f, err
	}
	chosen := files{}
	for _, item := range items {
		content, found := f[item.Key]
		switch {
		case found:
			chosen[item.Path] = content
		case !optional:
			return nil, fmt.Errorf("the key %s is missing", item.Key)
		}
	}
	return chosen, nil
}

// write writes the files below dir. A reader sees either the old content of a file or the new one.
func (f files) write(dir string) error {
	err := os.MkdirAll(dir, 0o700)
	for name, content := range f {
		file := filepath.Join(dir, name)
		draft := dir + ".draft"
		err = errors.Join(err,
			os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(draft, content, 0o600), os.Rename(draft, file))
	}
	return err
}

// token returns a new token of the pod's ServiceAccount.
func (w *worker) token(ctx context.Context) ([]byte, error) {
	name := cmp.Or(w.pod.Spec.ServiceAccountName, "default")
	account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: w.pod.Namespace, Name: name}}
	request := &authenticationv1.TokenRequest{}
	err := w.node.live.SubResource("token").Create(ctx, account, request)
	return []byte(request.Status.Token), err
}

func (w *worker) hasKubeconfig() bool {
	return ptr.Deref(w.pod.Spec.AutomountServiceAccountToken, true)
}

func (w *worker) writeKubeconfig(ctx context.Context) error {
	token, err := w.token(ctx)
	if err != nil {
		return err
	}
	const name = "pod"
	kubeconfig, err := clientcmd.Write(clientcmdapi.Config{
		CurrentContext: name,
		Contexts:       map[string]*clientcmdapi.Context{name: {Cluster: name, AuthInfo: name}},
		AuthInfos:      map[string]*clientcmdapi.AuthInfo{name: {TokenFile: filepath.Join(w.dir, "token")}},
		Clusters: map[string]*clientcmdapi.Cluster{
			name: {Server: w.node.config.Host, CertificateAuthorityData: w.node.config.CAData},
		},
	})
	if err != nil {
		return err
	}
	return files{"token": token, kubeconfigFile: kubeconfig}.write(w.dir)
}
