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
// A test binary that is killed, by a panic or by the -timeout of go test, leaves its API server and
// etcd behind.
package envtest
