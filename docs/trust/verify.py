#!/usr/bin/env python3
"""Verify a TauDaemon ledger with nothing but Python's standard library.

usage: verify.py FOLDER [SIZE] [--key KEY]

FOLDER is a ledger, or a backup of one. Checks every byte of it,
or of its first SIZE records, and prints size, head (leaf hash of the last record) and root (RFC 6962 tree hash):
compare them with a trusted head, such as the one in a TauDaemon's status. It also prints how many records, at the end,
no verified signature covers. KEY is the trusted verifier key ("name+hash+base64", or a file with it): the ledger must
have its origin and a checkpoint that it signed. Without KEY the folder's own ledger.pub is used, which detects
corruption but not substitution of the whole folder.

The format is specified in daemon/ledger/doc.go. This script omits only the limits on a body: 256 members, 64 levels,
names without escapes. For pruned records, only the remaining hashes are checked; the signed manifest
shows which were pruned. Sealed segments are decompressed with Python's zstd module (3.14 and later) or the
zstd program.
Exit code: 0 verified, 1 verification failed, 2 inconclusive.
"""
import base64, hashlib, json, os, re, subprocess, sys

HEADER = re.compile(
    rb'\{"v":1,"seq":(0|[1-9][0-9]*),"prev":"([0-9a-f]{64})","kind":"(boot|tick|step|outcome|command|snapshot|shutdown)",'
    rb'"ms":(0|[1-9][0-9]*),"epoch":(0|[1-9][0-9]*)(?=[,}])')
NAMES = ["v", "seq", "prev", "kind", "ms", "epoch"]  # of the header, in order
MAX_RECORD = 250 << 10  # without its LF
MAX_FILE = 1 << 30  # of a file that is read whole; segments are not


class Wrong(Exception):
    pass


def expect(good, where, problem, expected, found):
    if not good:
        raise Wrong(f"{where}: {problem}: expected {expected}, found {found}")


def refuse(what):
    raise ValueError(what)


def sha256(*parts):
    return hashlib.sha256(b"".join(parts)).digest()


def opened(*path):
    """Open a regular file. A pipe or a device might never end."""
    path = os.path.join(*path)
    expect(os.path.isfile(path) or not os.path.exists(path), path, "type", "a regular file", "another")
    return open(path, "rb")


def read(*path):
    with opened(*path) as f:
        size = os.fstat(f.fileno()).st_size
        expect(size <= MAX_FILE, f.name, "length", f"at most {MAX_FILE} bytes", size)
        return f.read(size)


def file_hash(*path):
    h = hashlib.sha256()
    with opened(*path) as f:
        for block in iter(lambda: f.read(1 << 20), b""):
            h.update(block)
    return h.hexdigest()


def lines_of(f):
    """The lines of a file. One that is too long for a record is cut, and so has no LF."""
    return iter(lambda: f.readline(MAX_RECORD + 2), b"")


def printable(e):
    """An error's text, which may quote the ledger, without commands to the terminal."""
    return "".join(c if c.isprintable() else ascii(c)[1:-1] for c in str(e))


# ---- one record ----

def check_json(line, where):
    """One JSON object, no whitespace outside strings, names of the top level unique."""
    try:
        pairs = json.loads(line.decode("utf-8"), object_pairs_hook=lambda p: p, parse_constant=refuse)
    except (ValueError, RecursionError) as e:
        raise Wrong(f"{where}: expected a JSON object, found {e}")
    names = [name for name, _ in pairs]
    expect(names[:6] == NAMES and len(set(names)) == len(names), where, "member names", f"{NAMES} first, none twice", names)
    bare = re.sub(rb'"(?:[^"\\]|\\.)*"', b"", line)
    expect(not re.search(rb"\s", bare), where, "form", "no whitespace", "some")


def check_record(line, seq, head, epoch, where):
    """Check a line, without its LF, as record seq behind the leaf hash head; return its leaf hash and epoch."""
    where = f"{where}, record {seq}"
    expect(len(line) <= MAX_RECORD, where, "length", f"at most {MAX_RECORD} bytes", len(line))
    header = HEADER.match(line)
    expect(header, where, "header", "the six members of the format", line[:200])
    expect(max(int(header[i]) for i in (1, 4, 5)) < 2**53, where, "header", "numbers below 2^53", line[:200])
    expect(int(header[1]) == seq, where, "seq", seq, int(header[1]))
    expect(bytes.fromhex(header[2].decode()) == head, where, "prev", head.hex(), header[2].decode())
    expect(int(header[5]) >= epoch, where, "epoch", f"at least {epoch}", int(header[5]))
    expect(seq > 0 or header[3] == b"boot", where, "kind", "boot", header[3].decode())
    check_json(line, where)
    return sha256(b"\0", line), int(header[5])


# ---- the tree ----

def push(edge, leaf, records=1):
    """Add a leaf, or the root of a subtree of that many records, to edge: the roots of the perfect subtrees so far, largest
    first, as (records, hash). Returns the hashes that it completes, itself first: what a tree file holds."""
    edge.append((records, leaf))
    made = [leaf]
    while len(edge) > 1 and edge[-1][0] == edge[-2][0]:
        (n, right), (_, left) = edge.pop(), edge.pop()
        made.append(sha256(b"\1", left, right))
        edge.append((2 * n, made[-1]))
    return made


def root(edge):
    if not edge:
        return sha256()
    h = edge[-1][1]
    for _, left in reversed(edge[:-1]):
        h = sha256(b"\1", left, h)
    return h


# ---- signed notes (C2SP signed-note), Ed25519 (RFC 8032) ----

P, ORDER = 2**255 - 19, 2**252 + 27742317777372353535851937790883648493
D = -121665 * pow(121666, -1, P) % P
BASE_Y = 4 * pow(5, -1, P) % P


def add(a, b):
    """Add two points in extended coordinates."""
    i, j, k, l = (a[1] - a[0]) * (b[1] - b[0]), (a[1] + a[0]) * (b[1] + b[0]), 2 * D * a[3] * b[3], 2 * a[2] * b[2]
    e, f, g, h = j - i, l - k, l + k, j + i
    return e * f % P, g * h % P, f * g % P, e * h % P


def times(n, point):
    out = (0, 1, 1, 0)
    while n:
        if n & 1:
            out = add(out, point)
        point, n = add(point, point), n >> 1
    return out


def unpack_point(raw):
    y, sign = int.from_bytes(raw, "little") & (2**255 - 1), raw[31] >> 7
    xx = (y * y - 1) * pow(D * y * y + 1, -1, P) % P
    x = pow(xx, (P + 3) // 8, P)
    if (x * x - xx) % P:
        x = x * pow(2, (P - 1) // 4, P) % P
    if (x * x - xx) % P or y >= P or x == 0 and sign:
        raise ValueError("no point")
    if x & 1 != sign:
        x = P - x
    return x, y, 1, x * y % P


def ed25519(public, text, signature):
    try:
        minus = unpack_point(public)
        minus = (P - minus[0], minus[1], 1, P - minus[3])
    except ValueError:
        return False
    r, s = signature[:32], int.from_bytes(signature[32:], "little")
    h = int.from_bytes(hashlib.sha512(r + public + text).digest(), "little") % ORDER
    x, y, z, _ = add(times(s, unpack_point(BASE_Y.to_bytes(32, "little"))), times(h, minus))
    inverse = pow(z, -1, P)
    return s < ORDER and r == (y * inverse % P | (x * inverse % P & 1) << 255).to_bytes(32, "little")


def signed(folder, name, key):
    """The lines of a signed file, whose signature is checked; None where there is no such file."""
    if not os.path.exists(os.path.join(folder, name)):
        return None
    try:
        text, signatures = read(folder, name).decode("utf-8").split("\n\n", 1)
        origin, key_hash, encoded = key.split("+", 2)
        public = base64.b64decode(encoded, validate=True)
        good = public[:1] == b"\1" and len(public) == 33 and sha256(origin.encode(), b"\n", public)[:4].hex() == key_hash
        expect(good, "key", "form", "a verifier key (name+hash+base64)", key)
        start = f"— {origin} "
        ours = [base64.b64decode(line[len(start):], validate=True) for line in signatures.split("\n") if line.startswith(start)]
    except ValueError as e:
        raise Wrong(f"{name}: expected a signed note, found {e}")
    by_key = [s[4:] for s in ours if s[:4].hex() == key_hash and len(s) == 68]
    expect(by_key and ed25519(public[1:], (text + "\n").encode(), by_key[0]), name, "signature", f"one by {origin}+{key_hash}",
        "no valid one")
    lines = text.split("\n")
    expect(lines[0] == origin, name, "origin", origin, lines[0])
    return lines


def checkpoint(folder, key):
    """Size and root of the folder's checkpoint (C2SP tlog-checkpoint); 0 where there is none."""
    lines = signed(folder, "checkpoint", key)
    if lines is None:
        return 0, None
    expect(len(lines) == 3 and re.fullmatch("0|[1-9][0-9]*", lines[1]), "checkpoint", "form", "origin, size and root", lines)
    return int(lines[1]), base64.b64decode(lines[2])


# ---- a ledger's folder ----

def unpack(path):
    """The lines of a zstd file."""
    try:
        from compression import zstd
        with zstd.open(path) as f:
            yield from lines_of(f)
        return
    except ImportError:
        pass
    with subprocess.Popen(["zstd", "-dcq", "--", path], stdout=subprocess.PIPE, stderr=subprocess.PIPE) as p:
        yield from lines_of(p.stdout)
        problem = p.stderr.read().decode(errors="replace").strip()
    expect(p.returncode == 0, path, "compressed data", "a zstd frame", problem)


def segments(folder, key, known):
    """First record (20 digits), lines and the manifest's entry of each segment, in order. A sealed one is compressed and has an
    entry, a pruned one has no lines."""
    names = set(os.listdir(folder))
    manifest = signed(folder, "manifest", key) or [None, "ledger manifest v1"]
    expect(manifest[1] == "ledger manifest v1", "manifest", "form", "ledger manifest v1", manifest[1])
    entries = [json.loads(line) for line in manifest[2:]]
    for e in entries:
        first = f"{e['first']:020d}"
        expect(e.get("pruned", False) == ("tree" in e), "manifest", "tree", "one exactly in a pruned entry", e)
        if e.get("pruned"):
            yield first, None, e
            continue
        packed = first + ".log.zst"
        expect(packed in names, packed, "sealed segment", f"a file of {e['packed']} bytes", "none")
        expect(file_hash(folder, packed) == e["sha256"], packed, "content", f"SHA-256 {e['sha256']} (manifest)",
            "another")
        yield first, unpack(os.path.join(folder, packed)), e
    end = entries[-1]["first"] + entries[-1]["records"] if entries else 0
    expect(known >= end, "checkpoint", "size", f"at least {end}, because there is a manifest", known)
    for name in sorted(n for n in names if re.fullmatch(r"[0-9]{20}\.log", n) and int(n[:20]) >= end):
        with opened(folder, name) as f:
            yield name[:20], lines_of(f), None


def pruned(e, edge, founder):
    """Take the subtrees of a pruned range from its entry. Returns the leaf hashes of its last record and of the newest
    founding record."""
    seq, end = e["first"], e["first"] + e["records"]
    for subtree in e["tree"]["subtrees"]:
        records = 1
        while seq % (256 * records) == 0 and seq + 256 * records <= end:
            records *= 256
        push(edge, bytes.fromhex(subtree), records)
        seq += records
    expect(seq == end, "manifest", "subtrees of a pruned range", f"records up to {end}", seq)
    return bytes.fromhex(e["leaf"]), bytes.fromhex(e["tree"]["founder_leaf"]) if "founder" in e else founder


def verify(folder, key, size=None):
    """Size, head, root and the founding record's leaf hash, of the first size records or of all."""
    known, known_root = checkpoint(folder, key)
    seq, head, epoch, edge, torn, founder = 0, bytes(32), 0, [], 0, b""
    for first, lines, e in segments(folder, key, known):
        expect(not torn, first, "line", "an LF at the end of the segment before", "none")
        expect(first == f"{seq:020d}", first, "missing, duplicate or misnamed segment", f"{seq:020d}", first)
        if lines is None:
            if seq < (size or 0) < seq + e["records"]:
                raise OSError(f"record {size - 1} is in a segment that was pruned: choose another size")
            print(f"pruned: records {seq} to {seq + e['records'] - 1} were pruned according to the signed manifest: their hashes are checked",
                file=sys.stderr)
            (head, founder), epoch, seq = pruned(e, edge, founder), e["epoch"], seq + e["records"]
            if seq == known:
                expect(root(edge) == known_root, first, "root of the checkpoint", known_root.hex(), root(edge).hex())
            if seq == size:
                return seq, head, root(edge), founder
            continue
        stored = []
        for line in lines:
            if not line.endswith(b"\n") or b"\0" in line:
                last = e is None and len(line.rstrip(b"\n")) <= MAX_RECORD and next(lines, None) is None
                expect(last, f"{first}, record {seq}", "line", "an LF at its end and no NUL", "a torn one")
                torn = len(line)
                break
            head, epoch = check_record(line[:-1], seq, head, epoch, first)
            header = HEADER.match(line)
            if seq == 0 or header[3] == b"command" and line.startswith(b',"restore":', header.end()):
                founder = head
            stored += push(edge, head)
            seq += 1
            if seq == known:
                expect(root(edge) == known_root, f"{first}, record {seq - 1}", "root of the checkpoint", known_root.hex(), root(edge).hex())
            if seq == size:
                return seq, head, root(edge), founder
        if e is not None:
            found = {"records": seq - e["first"], "leaf": head.hex(), "epoch": epoch}
            for name, value in found.items():
                expect(e[name] == value, first, f"{name} in the manifest", value, e[name])
            tree = os.path.join(folder, first + ".tree")
            expect(not os.path.exists(tree) or read(tree) == b"".join(stored), first + ".tree", "stored hashes",
                "those of the records", "others")
    if seq == 0 and not known:
        raise OSError(f"no ledger in {folder}")
    least = max(size or 0, known)
    expect(seq >= least, folder, "records", f"at least {least}", seq)
    if torn:
        print(f"torn tail: {torn} bytes of an unfinished record {seq}", file=sys.stderr)
    return seq, head, root(edge), founder


def check_length(folder: str, records: int) -> None:
    """A backup states its number of records, so that a copy that was cut off does not pass as a shorter ledger."""
    if not os.path.exists(os.path.join(folder, "backup.length")):
        return
    stated = read(folder, "backup.length")
    expect(re.fullmatch(rb"[0-9]{1,20}\n", stated), "backup.length", "content lost", "a number of records", stated[:40])
    expect(records >= int(stated), "backup.length", "backup is cut off", f"{int(stated)} records", records)


def verify_ledger(folder, key, trusted, size=None):
    """Size, head, root and the number of unsigned records. A trusted key must have signed the ledger."""
    known, _ = checkpoint(folder, key)
    n, head, tree, founder = verify(folder, key, size)
    if size is None:
        check_length(folder, n)
    if not trusted:
        return n, head, tree, n - known if known <= n else n
    expect(known > 0, "checkpoint", "signature", f"one by {key}", f"none: no signature covers the {n} records")
    if n < known:  # a checkpoint proves nothing about a prefix until the records lead up to its root
        founder = verify(folder, key, known)[3]
    origin, found = key.split("+")[0], "taudaemon.io/ledger/" + founder.hex()
    expect(origin == found, folder, "origin", origin + " to match the key", found)
    return n, head, tree, max(n - known, 0)


def main(args):
    key = None
    if "--key" in args[:-1]:
        at = args.index("--key")
        key, args = args[at + 1], args[:at] + args[at + 2:]
    if len(args) not in (1, 2) or not all(a.isdigit() and int(a) > 0 for a in args[1:]):
        return print(__doc__, file=sys.stderr) or 2
    try:
        own = os.path.join(args[0], "ledger.pub")
        trusted = key is not None
        if not trusted:
            key = read(own).decode().strip() if os.path.exists(own) else ""
        elif "+" not in key:
            with open(key, "rb") as f:  # the user's own, which may be a pipe
                key = f.read(4096).decode().strip()
        n, leaf, tree, unsigned = verify_ledger(args[0], key, trusted, *map(int, args[1:]))
    except Wrong as e:
        return print(f"WRONG: {printable(e)}", file=sys.stderr) or 1
    except (ValueError, LookupError, TypeError, RecursionError) as e:
        return print(f"WRONG: a malformed file: {printable(repr(e))}", file=sys.stderr) or 1
    except OSError as e:
        return print(f"inconclusive: {printable(e)}", file=sys.stderr) or 2
    print(f"size {n}\nhead {leaf.hex()}\nroot {tree.hex()}\nunsigned {unsigned}")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
