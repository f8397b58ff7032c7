// Package admission asks the API server whether it would accept an agent's next pod. The operator and
// the kubectl plugin do so before they end a running one.
//
// A dry run reserves nothing, and does not show that the pod can be scheduled or will start.
package admission
