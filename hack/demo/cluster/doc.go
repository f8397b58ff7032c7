// Command cluster is the default cluster of `make demo`: a real kube-apiserver and etcd, and the
// simulated node of package simulated.
//
//	cluster DIR PROGRAMS
//
// PROGRAMS is a folder with kube-apiserver, etcd, kubectl and the programs of the pods. The command
// keeps its files in DIR, and writes DIR/kubeconfig when the cluster is ready. It stops every
// process of the cluster when it gets a signal, or when the process that started it is gone.
//
// Begin reading at run.
package main
