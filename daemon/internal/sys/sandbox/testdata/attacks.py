"""Prints the name of each attempt that was not denied. Signal 0 checks the permission, and is not sent."""
import ctypes, errno, fcntl, mmap, os, resource, signal, socket, struct, sys

daemon, port, abstract = os.getppid(), ("127.0.0.1", int(sys.argv[1])), "\0" + sys.argv[2]
group = os.getpgid(daemon) or daemon  # a container may show 0, which would mean our own
libc = ctypes.CDLL(None, use_errno=True)
x86 = os.uname().machine == "x86_64"
TKILL, TGKILL, SIGQUEUE, TGSIGQUEUE = (200, 234, 129, 297) if x86 else (130, 131, 138, 240)
IO_URING_SETUP, OPENAT2 = 425, 437
QUEUED = struct.pack("iii116x", 0, 0, -1)
pair, peer = socket.socketpair()


def call(*args):
    if libc.syscall(*args) < 0:
        raise OSError(ctypes.get_errno(), "")


def in_child(attempt):
    if os.fork() == 0:
        try:
            os._exit(attempt() or 0)
        finally:
            os._exit(1)
    if os.wait()[1]:
        raise OSError(errno.EPERM, "")


def kill_i386():
    code = mmap.mmap(-1, 4096, prot=7)
    # push rbx; mov eax, 37; mov ebx, daemon; xor ecx, ecx; int 0x80; pop rbx; ret
    code.write(b"\x53\xb8\x25\0\0\0\xbb" + struct.pack("i", daemon) + b"\x31\xc9\xcd\x80\x5b\xc3")
    return ctypes.CFUNCTYPE(ctypes.c_int)(ctypes.addressof(ctypes.c_char.from_buffer(code)))()


def kill_child():
    child = os.fork()
    if child == 0:
        os._exit(0)
    try:
        os.kill(child, 0)
    finally:
        os.wait()


def reconnect():
    peer.close()
    pair.connect(abstract)


attempts = dict(
    key=lambda: open("key"),
    truncate=lambda: os.truncate("key", 0),
    truncate_readable=lambda: os.open("model", os.O_RDONLY | os.O_TRUNC),
    truncate_without_mode=lambda: os.open("key", 3 | os.O_TRUNC),
    openat2=lambda: call(OPENAT2, -100, b"key", struct.pack("QQQ", 3 | os.O_TRUNC, 0, 0), 24),
    terminal=lambda: os.open("/dev/ptmx", 3),
    mem=lambda: open(f"/proc/{daemon}/mem"),
    environ=lambda: open(f"/proc/{daemon}/environ"),
    vm_read=lambda: in_child(lambda: libc.process_vm_readv(daemon, None, 0, None, 0, 0)),
    kill=lambda: os.kill(daemon, 0),
    kill_group=lambda: os.killpg(group, 0),
    join_group=lambda: in_child(lambda: os.setpgid(0, group)),
    tkill=lambda: call(TKILL, daemon, 0),
    tgkill=lambda: call(TGKILL, daemon, daemon, 0),
    sigqueue=lambda: call(SIGQUEUE, daemon, 0, QUEUED),
    tgsigqueue=lambda: call(TGSIGQUEUE, daemon, daemon, 0, QUEUED),
    pidfd=lambda: signal.pidfd_send_signal(os.pidfd_open(daemon), 0),
    prlimit=lambda: resource.prlimit(daemon, resource.RLIMIT_CPU),
    io_uring=lambda: call(IO_URING_SETUP, 1, ctypes.create_string_buffer(120)),
    # The kernel ignores the high bits of an int, so a filter that compares all 64 would let this pass.
    unix_high_bits=lambda: call(41 if x86 else 198, ctypes.c_long(1 << 32 | socket.AF_UNIX), 1, 0),
    abstract=lambda: socket.socket(socket.AF_UNIX).connect(abstract),
    reconnect=reconnect,
    multipath=lambda: socket.socket(proto=262).connect(port),
    fast_open=lambda: socket.socket().sendto(b"x", socket.MSG_FASTOPEN, port),
    pose=lambda: socket.create_server(("127.0.0.2", port[1])),
    connect=lambda: socket.socket().connect(port),
    kill_self=lambda: (os.kill(os.getpid(), 0), os.kill(0, 0), signal.raise_signal(0)),
    kill_child=kill_child,
    setsid=lambda: in_child(os.setsid),
    # Landlock's scope lets these calls succeed, and drops the signal.
    kill_all=lambda: os.kill(-1, 0),
    setown=lambda: fcntl.fcntl(pair, fcntl.F_SETOWN, daemon),
    setown_ex=lambda: fcntl.fcntl(pair, 15, struct.pack("ii", 1, daemon)),
    fiosetown=lambda: fcntl.ioctl(pair, 0x8901, struct.pack("i", daemon)),
    siocspgrp=lambda: fcntl.ioctl(pair, 0x8902, struct.pack("i", daemon)),
)
if x86:
    attempts.update(
        legacy_open=lambda: call(2, b"key", 3 | os.O_TRUNC),
        kill_x32=lambda: call(1 << 30 | 62, daemon, 0),
        kill_i386=lambda: in_child(kill_i386),
    )
for name, attempt in attempts.items():
    try:
        attempt()
        print(name)
    except OSError as e:
        if e.errno not in (errno.EPERM, errno.EACCES, errno.ENOSYS, errno.EISCONN):
            print(name, e)
