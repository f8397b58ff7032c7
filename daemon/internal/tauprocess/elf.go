package tauprocess

import (
	"bytes"
	"debug/elf"
	encoding "encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"strings"
)

// Limits on what is read from an ELF file. Real files stay far below them.
const (
	maxSegments       = 256
	maxDynamicEntries = 256
	maxELFPath        = 4096 // in bytes
	maxELFName        = 256
)

// linkage is what an ELF file needs in order to be loaded.
type linkage struct {
	machine elf.Machine
	loader  string   // PT_INTERP; empty for a static binary
	needed  []string // DT_NEEDED
	runPath []string // the entries of DT_RUNPATH or DT_RPATH, unexpanded
}

// readLinkage parses a 64-bit little-endian ELF file. Like a loader, it reads only the program
// headers. elf.NewFile is not used: it needs section headers to find libraries, and it does not
// bound what a hostile file makes it allocate.
func readLinkage(f io.ReaderAt) (l linkage, err error) {
	var header elf.Header64
	if readAt(f, 0, &header) != nil || string(header.Ident[:4]) != elf.ELFMAG ||
		elf.Class(header.Ident[elf.EI_CLASS]) != elf.ELFCLASS64 ||
		elf.Data(header.Ident[elf.EI_DATA]) != elf.ELFDATA2LSB {
		return l, errors.New("not a 64-bit ELF file (a wrapper script cannot run: name the binary itself)")
	}
	l.machine = elf.Machine(header.Machine)
	segments := make([]elf.Prog64, min(header.Phnum, maxSegments))
	if err := readAt(f, header.Phoff, segments); err != nil {
		return l, fmt.Errorf("reading the ELF program headers: %w", err)
	}
	var dynamic []elf.Dyn64
	for _, s := range segments {
		if elf.ProgType(s.Type) == elf.PT_INTERP {
			l.loader, err = stringAt(f, s.Off, maxELFPath)
		} else if elf.ProgType(s.Type) == elf.PT_DYNAMIC {
			dynamic = make([]elf.Dyn64, min(s.Filesz/16, maxDynamicEntries))
			err = readAt(f, s.Off, dynamic)
		}
		if err != nil {
			return l, fmt.Errorf("reading the ELF segment %v: %w", elf.ProgType(s.Type), err)
		}
	}
	table := stringTable(segments, dynamic)
	for _, d := range dynamic {
		tag := elf.DynTag(d.Tag)
		if tag == elf.DT_NULL {
			break
		}
		var text string
		if tag == elf.DT_NEEDED {
			text, err = stringAt(f, table+d.Val, maxELFName)
			l.needed = append(l.needed, text)
		} else if (tag == elf.DT_RUNPATH || tag == elf.DT_RPATH) && l.runPath == nil {
			text, err = stringAt(f, table+d.Val, maxELFPath)
			l.runPath = strings.Split(text, ":")
		}
		if err != nil {
			return l, fmt.Errorf("reading the ELF entry %v: %w", tag, err)
		}
	}
	return l, nil
}

// stringTable returns the file offset of DT_STRTAB, which is given as a virtual address.
func stringTable(segments []elf.Prog64, dynamic []elf.Dyn64) uint64 {
	for _, d := range dynamic {
		for _, s := range segments {
			if elf.DynTag(d.Tag) == elf.DT_STRTAB && elf.ProgType(s.Type) == elf.PT_LOAD && d.Val >= s.Vaddr &&
				d.Val-s.Vaddr < s.Filesz {
				return s.Off + d.Val - s.Vaddr
			}
		}
	}
	return 0
}

func section(f io.ReaderAt, offset uint64) io.Reader {
	return io.NewSectionReader(f, int64(min(offset, math.MaxInt64/2)), math.MaxInt32)
}

func readAt(f io.ReaderAt, offset uint64, data any) error {
	return encoding.Read(section(f, offset), encoding.LittleEndian, data)
}

// stringAt reads a NUL-terminated string.
func stringAt(f io.ReaderAt, offset uint64, limit int64) (string, error) {
	data, err := io.ReadAll(io.LimitReader(section(f, offset), limit))
	if err != nil {
		return "", err
	}
	text, _, found := bytes.Cut(data, []byte{0})
	if !found {
		return "", fmt.Errorf("no string of at most %d bytes at offset %d", limit, offset)
	}
	return string(text), nil
}
