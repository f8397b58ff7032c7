// Package contract defines the interface between the daemon and the nine specs of a tick: the
// streams that each spec reads and writes, and the meaning of their values. Users can replace any
// spec, but the replacement must follow this contract.
//
// Begin reading at [KernelInputs] and [KernelOutputs]. [BindKernel] refuses a kernel whose streams
// differ from the expected ones. Matching streams do not show that a spec decides well.
package contract
