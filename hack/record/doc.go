// Command record runs a release's daemon until it holds a position, and saves its data folder and
// its archive for package released. hack/record/run calls it.
//
//	record [-archive=false] TAUD FOLDER
//
// Begin reading at main.
package main
