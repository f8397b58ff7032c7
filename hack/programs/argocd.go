package programs

// ArgoCD is Argo CD's command line program, which contains its controllers, and the programs that
// they need. Argo CD 3.4 renders charts with Helm 3. PATH is not searched, because
// docs/trust/limitations.md names the version of Argo CD.
var ArgoCD = &Set{
	name:     "argocd",
	programs: []string{"argocd", "redis-server", "kustomize", "helm"},
	conda:    []string{"argocd-cli=3.4.3", "redis-server=8.8.0", "kustomize=5.8.1", "kubernetes-helm=3.19.0"},
}
