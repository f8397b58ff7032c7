// Package envtest gives tests a real kube-apiserver and etcd with the project's CRDs. There is
// nothing else of a cluster: no controller-manager, scheduler or kubelet. So only the test acts on
// what it creates.
//
// Package hack/programs finds the binaries, and fetches them the first time.
//
//	func TestMain(m *testing.M) { os.Exit(envtest.Run(m)) }
//
//	func TestSomething(t *testing.T) {
//		c := envtest.Client(t)       // the control plane starts at the first call, once a test binary
//		ns := envtest.Namespace(t)   // a namespace of its own
//		...
//	}
//
// The API server and etcd end with the test binary, also after Ctrl-C, a panic or a timeout.
//
// Begin reading at [Run].
package envtest
