package sandbox

import "golang.org/x/sys/unix"

const auditArch = unix.AUDIT_ARCH_AARCH64

// legacyCalls are older forms of deniedCalls. This architecture has none.
var legacyCalls []uint32
