package tauprocess

import (
	"fmt"
	"io/fs"
	"path"
	"slices"
)

// CheckPermissions returns an error if only certain users may read the binary in o.Root, its loader or one
// of its libraries. Whoever has unpacked an image can run such a binary, but the user of a pod can't.
func CheckPermissions(o Options) error {
	root, err := o.openRoot()
	if err != nil {
		return err
	}
	defer root.Close()
	program, err := root.object(o.Binary)
	if err != nil {
		return o.binaryError(err)
	}
	// The path of the binary may be a link in another folder. A file that is missing resolves to "".
	folder, _ := root.resolve(path.Dir(o.Binary))
	loader, _ := root.resolve(program.loader)
	libraries, _ := o.linkedFiles()
	slices.Sort(libraries)
	for _, file := range append(libraries, program.path, folder) {
		const read, execute fs.FileMode = 0o004, 0o001
		needed := read
		if file == program.path || file == loader || file == folder {
			needed |= execute
		}
		for name := file; len(name) > len("/"); name = path.Dir(name) {
			info, err := root.Lstat("." + name)
			if err != nil {
				return fmt.Errorf("%s: %w", o.RootField, err)
			}
			if info.Mode()&needed != needed {
				return fmt.Errorf("%s: a pod can't use %.200q, because %.200q has the mode %v; "+
					"run chmod -R a+rX on it in the image", o.RootField, file, name, info.Mode())
			}
			needed = read | execute // The rest are folders, which the Job of sample 15 must list.
		}
	}
	return nil
}
