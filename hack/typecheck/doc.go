// Command typecheck reports whether the packages of the current module and their tests would
// compile for other platforms. It checks their types from source, and skips the function bodies of
// other modules. That takes seconds, where a build would compile every dependency again for each
// platform.
//
//	go run ./hack/typecheck darwin/arm64 linux/arm64
//
// Begin reading at main.
package main
