package sandbox

import "golang.org/x/sys/unix"

const auditArch = unix.AUDIT_ARCH_AARCH64

// legacyCalls are older forms of deniedCalls. This architecture has none.
var legacyCalls []uint32

// openCalls maps each call that opens a file to the argument with its flags.
var openCalls = map[uint32]uint32{unix.SYS_OPENAT: 2}
