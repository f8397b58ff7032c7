// Command push assembles the image of one program for several processors, pushes the image, and
// prints its digest. It needs no container engine. `make deploy` and `make release` use it.
//
//	push [FLAGS] -license FILE -licenses FILE REPOSITORY ARCHITECTURE=PROGRAM...
//	push -check REPOSITORY
//
// The program keeps its file name, in the image's top folder. Equal files and flags give an equal
// digest. With -check, the command only finds out whether the user may push to the repository.
//
// The registry's login is the user's own: that of `docker login`, `podman login` or a cloud's
// credential helper, and otherwise that of `helm registry login`, in the file that
// HELM_REGISTRY_CONFIG names. The exit status is 3 if the registry refuses the login, and 2 after
// any other error.
//
// Begin reading at run.
package main
