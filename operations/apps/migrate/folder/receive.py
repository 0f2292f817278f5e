"""Receives a folder in a volume, beside the app that runs on it. Usage: receive.py SCRATCH [VOLUME]

Without VOLUME, it keeps the pod alive while somebody uses it. With it, it answers the requests of
Receiver.ts: a line of JSON each, in which a name has one character for each of its bytes.

It writes only to .before-restore-incoming, which backups leave out. In that folder:
  files     what is new or differs, under its path in the volume
  arrived   a line for each of those files: how many of its bytes are safely on disk
  ready     the lists of what backup/container/folder.sh moves `out` to `old`, and `in` from `files`
  moving    the same, once it has begun: the volume is then neither old nor new
"""

import fcntl
import hashlib
import json
import os
import re
import shutil
import signal
import stat
import subprocess
import sys
import time
from collections import Counter, defaultdict, namedtuple
from contextlib import suppress
from os.path import basename, dirname, join, lexists

INCOMING = b".before-restore-incoming"
FILES, ARRIVED, READY, MOVING, OLD = (join(INCOMING, one) for one in (b"files", b"arrived", b"ready", b"moving", b"old"))
NOT_DATA = re.compile(rb"\.bramble|\.restoring|\.before-restore-[^/]*|lost\+found")
# A folder with such a file is a database, whose files must not be mixed with those of another day.
DATABASE = re.compile(rb"PG_VERSION|ibdata1|WiredTiger|MANIFEST-\d{6}|.*\.aof\.manifest|\.dump-to-load")
JOURNALS = (b"-wal", b"-shm", b"-journal")
IDLE_SECONDS = 900
GIBIBYTE = 2**30

Entry = namedtuple("Entry", "type mode size time link")


def raw(name):
    return name.encode("latin-1")


def text(name):
    return name.decode("latin-1")


def shown(name):
    return repr(os.fsdecode(name or b"."))


def status(path):
    try:
        return os.lstat(path or b".")
    except (FileNotFoundError, NotADirectoryError):
        return None


def is_folder(found):
    return found is not None and stat.S_ISDIR(found.st_mode)


def version(found):
    return found and hash((found.st_ino, found.st_size, found.st_mtime_ns, found.st_ctime_ns))


def children(folder):
    paths = (join(folder, name) for name in os.listdir(folder or b"."))
    return [path for path in paths if not NOT_DATA.fullmatch(path)]


def remove(path):
    if is_folder(status(path)):
        shutil.rmtree(path)
    elif lexists(path):
        os.unlink(path)


def sync():
    subprocess.run(["sync", "-f", "."], check=True)


def room():
    """The bytes that may be written, by the rules of `scratch_room` in watchdog.sh on the kubelet's disk."""
    disk = os.statvfs(".")
    size = disk.f_blocks * disk.f_frsize
    is_kubelets = disk.f_blocks == os.statvfs(sys.argv[1]).f_blocks
    spare = size // 20 + min(size // 50, GIBIBYTE) if is_kubelets else min(size // 20, GIBIBYTE)
    return disk.f_bavail * disk.f_frsize - spare


class Copy:
    def __init__(self):
        # By path in the volume, each folder before its contents.
        self.entries = {}
        # The versions of the volume's files that have the right contents already.
        self.equal = {}
        self.arrived, self.unsaved = {}, {}
        self.told = self.saved = time.monotonic()
        self.is_refused_chown = False

    def alive(self):
        if time.monotonic() - self.told > 5:
            self.told = time.monotonic()
            signal.alarm(IDLE_SECONDS)
            print(flush=True)

    def key(self, path):
        return hashlib.sha256(path).hexdigest()[:32]

    def origin(self, path):
        return f"{self.source}:{self.entries[path].size}:{self.entries[path].time}"

    def add(self, entries):
        for path, kind, mode, size, modified, link in entries:
            self.entries[raw(path)] = Entry(kind, mode, size, modified, raw(link))

    def survey(self, source, folder, whole, owner, fallback):
        """Returns the files that the volume may have already. `whole` is a folder that keeps no others."""
        self.source, self.owner = source, owner
        # See volume.sh, and folder.sh for the second name.
        harmless = {b"found", b"folder"} if lexists(MOVING) else {b"found"}
        if os.path.isfile(b".restoring") or lexists(b".restoring") and set(os.listdir(b".restoring")) - harmless:
            sys.exit("a restore of it has not ended: run bramble apps restore first")
        above = raw(folder)
        while above:
            if lexists(above) and not is_folder(status(above)):
                sys.exit(f"{shown(above)} is a file or a link there: name a folder with --path")
            above = dirname(above)
        found = filter(None, map(status, [b"", *children(b"")]))
        users = Counter((one.st_uid, one.st_gid) for one in found if one.st_uid)
        self.usual_owner = owner or (users.most_common(1)[0][0] if users else fallback)
        self.databases = {dirname(path) for path in self.entries if DATABASE.fullmatch(basename(path))}
        self.whole = self.databases | (set() if whole is None else {raw(whole)})
        for path, entry in self.entries.items():
            for folders in (self.databases, self.whole):
                if entry.type == "d" and dirname(path) in folders:
                    folders.add(path)
        with suppress(FileNotFoundError), open(ARRIVED, encoding="latin-1") as lines:
            for line in lines:
                if match := re.fullmatch(r"(\w+) (\S+ \d+)\n", line):
                    self.arrived[match[1]] = match[2]
        return {
            "similar": [text(path) for path, entry, found in self.pairs() if self.may_stay(path, entry, found)],
            "isEmpty": set(os.listdir(b".")) <= {b"lost+found", b".restoring"},
            "isHalfMoved": lexists(MOVING),
        }

    def pairs(self):
        """Yields each entry with what the volume has in its place. It follows no link."""
        self.folders = {b""}
        for path, entry in self.entries.items():
            self.alive()
            found = status(path) if dirname(path) in self.folders else None
            if entry.type == "d" and is_folder(found):
                self.folders.add(path)
            yield path, entry, found

    def may_stay(self, path, entry, found):
        if entry.type != "f" or not found or not stat.S_ISREG(found.st_mode) or found.st_size != entry.size:
            return False
        if self.owner and os.getuid() == 0 and found.st_uid != self.owner[0]:
            return False
        # What is kept of a database has to be complete.
        has_journal = path.endswith(JOURNALS) or any(lexists(path + one) or path + one in self.entries for one in JOURNALS)
        return dirname(path) not in self.databases and not has_journal

    def compare(self, sums):
        for name, wanted in sums:
            # A file that cannot be read is replaced.
            with suppress(OSError), open(raw(name), "rb") as file:
                before, digest = version(os.fstat(file.fileno())), hashlib.sha256()
                while part := file.read(2**20):
                    digest.update(part)
                    self.alive()
                if digest.hexdigest() == wanted:
                    self.equal[raw(name)] = before
        return {}

    def length(self, path):
        """How many bytes of a file have arrived, or None."""
        origin, _, length = self.arrived.get(self.key(path), "").partition(" ")
        found = origin == self.origin(path) and status(join(FILES, path))
        return int(length) if found and stat.S_ISREG(found.st_mode) and found.st_size >= int(length) else None

    def plan(self):
        """Compares the folder with the volume as it is now, and changes nothing."""
        self.new, replaced, surplus = {}, [], set()
        for path, entry, found in self.pairs():
            if path in self.folders:
                continue
            if self.equal.get(path) == version(found) and self.may_stay(path, entry, found):
                continue
            if found and stat.S_ISLNK(found.st_mode) and os.readlink(path) == entry.link:
                continue
            self.new[path] = self.length(path) if entry.type == "f" else None
            if found:
                replaced.append(path)
            if entry.type == "f" and dirname(path) in self.folders:
                surplus.update(path + one for one in JOURNALS if lexists(path + one))
        for folder in self.whole & self.folders:
            surplus.update(children(folder))
        surplus = sorted(path for path in surplus if path not in self.entries)
        self.outgoing = replaced + surplus
        self.ingoing = [path for path in self.new if dirname(path) in self.folders]
        disk = os.statvfs(".")
        self.refuse_obstacles(disk)
        wanted = [
            (path, length or 0) for path, length in self.new.items()
            if self.entries[path].type == "f" and length != self.entries[path].size
        ]
        block = min(disk.f_frsize, 4096)
        sizes = (self.entries[path].size - start for path, start in wanted)
        folders = sum(entry.type == "d" for entry in self.entries.values())
        return {
            "wanted": [(text(path), start) for path, start in wanted],
            "changes": len(self.ingoing) + len(surplus),
            "replaced": len(replaced),
            "surplus": [text(path) for path in surplus],
            "needed": sum(size + -size % block + 256 for size in sizes) + folders * block if wanted else 0,
            "room": room() + sum(os.lstat(path).st_blocks * 512 for path in self.leftovers()),
            "disk": f"{disk.f_fsid} {disk.f_blocks}",
        }

    def refuse_obstacles(self, disk):
        changed = {b"", *map(dirname, self.outgoing + self.ingoing)}
        for folder in changed.union(path for path in self.outgoing if is_folder(status(path))):
            if not os.access(folder or b".", os.W_OK | os.X_OK):
                sys.exit(f"user {os.getuid()} may not write to {shown(folder)} there: change its owner or mode")
        for path in self.new:
            if len(basename(path)) > disk.f_namemax:
                sys.exit(f"the name {shown(path)} has more than {disk.f_namemax} bytes: shorten it")
        count = sum(length is None and not lexists(join(FILES, path)) for path, length in self.new.items())
        if disk.f_files and count and count > disk.f_favail - disk.f_files // 20:
            sys.exit(f"its disk has no inodes for {count} more files: delete some there")

    def leftovers(self):
        """What an earlier copy has sent, and this one cannot use."""
        for folder, folders, files in os.walk(FILES, topdown=False):
            for staged in (join(folder, name) for name in folders + files):
                self.alive()
                path = staged[len(FILES) + 1:]
                is_parent = path in self.entries and self.entries[path].type == "d" and is_folder(status(staged))
                if not is_parent and self.new.get(path) is None:
                    yield staged

    def give(self, staged, path):
        """Where only its image knows the app's user, the owners of the volume's files tell."""
        if os.getuid() != 0:
            return
        owner = self.owner
        while path and not owner:
            found = dirname(path) in self.folders and status(path)
            owner, path = found and found.st_uid and (found.st_uid, found.st_gid), dirname(path)
        try:
            os.lchown(staged, *(owner or self.usual_owner))
        except PermissionError:
            self.is_refused_chown = True

    def begin(self):
        remove(READY)
        remove(join(INCOMING, b"moved"))
        for path in self.leftovers():
            remove(path)
        for folder in (INCOMING, FILES):
            os.makedirs(folder, exist_ok=True)
            self.give(folder, b"")
        for path, entry in self.entries.items():
            self.alive()
            if entry.type == "d":
                os.makedirs(join(FILES, path), exist_ok=True)
            elif entry.type == "l" and path in self.new:
                os.symlink(entry.link, join(FILES, path))
                self.describe(path)
            elif self.new.get(path) is None and self.key(path) in self.arrived:
                self.unsaved[self.key(path)] = "none 0"
        self.save()
        return {}

    def describe(self, path):
        """Gives an entry its owner, mode and time."""
        entry, staged = self.entries[path], join(FILES, path)
        self.give(staged, path)
        if entry.type == "d":
            os.chmod(staged, entry.mode | 0o700 | os.stat(staged).st_mode & stat.S_ISGID)
        elif entry.type == "f":
            os.chmod(staged, entry.mode | 0o400)
        os.utime(staged, ns=(entry.time * 10**6,) * 2, follow_symlinks=False)

    def write(self, name, start, size):
        path, part = raw(name), sys.stdin.buffer.read(size)
        if size > room():
            sys.exit("its disk is nearly full: free some space there")
        staged = join(FILES, path)
        if start > 0:
            os.chmod(staged, 0o600)
        with open(staged, "r+b" if start > 0 else "xb") as file:
            file.seek(start)
            file.write(part)
        if start + len(part) == self.entries[path].size:
            self.describe(path)
        self.unsaved[self.key(path)] = f"{self.origin(path)} {start + len(part)}"
        if time.monotonic() - self.saved > 10:
            self.save()

    def save(self):
        if self.unsaved:
            sync()
            with open(ARRIVED, "a", encoding="latin-1") as lines:
                # The first character spoils a line that a power cut has left unfinished.
                lines.writelines(["#\n", *(f"{key} {line}\n" for key, line in self.unsaved.items())])
                lines.flush()
                os.fsync(lines.fileno())
        self.arrived.update(self.unsaved)
        self.unsaved, self.saved = {}, time.monotonic()
        return {}

    def mirror(self, folder):
        """Makes a folder of the volume in `old`."""
        kept, found = join(OLD, folder), status(folder)
        if lexists(kept):
            return
        if folder:
            self.mirror(dirname(folder))
        os.mkdir(kept)
        # Only root can give it away.
        with suppress(PermissionError):
            os.chown(kept, found.st_uid, found.st_gid)
        os.chmod(kept, stat.S_IMODE(found.st_mode) | 0o700)

    def seal(self):
        """Writes the lists for folder.sh. The apps have been stopped since before the last plan."""
        if lexists(MOVING) and lexists(OLD) and os.listdir(OLD):
            os.rename(OLD, time.strftime(".before-restore-%Y%m%dT%H%M%SZ-", time.gmtime()) + os.urandom(3).hex())
        lists = join(INCOMING, b"lists")
        for path in (OLD, lists):
            remove(path)
        for path in self.new:
            self.alive()
            if self.entries[path].type == "d":
                self.describe(path)
        for folder in set(map(dirname, self.outgoing)):
            self.mirror(folder)
        for direction, paths in ((b"out", self.outgoing), (b"in", self.ingoing)):
            os.makedirs(join(lists, direction))
            by_folder = defaultdict(list)
            for path in paths:
                by_folder[dirname(path)].append(b"./" + path + b"\0")
            batches = (names[at:at + 100] for names in by_folder.values() for at in range(0, len(names), 100))
            for number, names in enumerate(batches):
                with open(join(lists, direction, b"%d" % number), "wb") as file:
                    file.writelines(names)
        sync()
        state = MOVING if lexists(MOVING) else READY
        remove(state)
        os.rename(lists, state)
        sync()
        return {"isRefusedChown": self.is_refused_chown}


def serve(lock, volume):
    # The session of a laptop that has vanished may still wait for more.
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        with suppress(ProcessLookupError, ValueError):
            os.kill(int(os.pread(lock, 20, 0)), signal.SIGTERM)
        fcntl.flock(lock, fcntl.LOCK_EX)
    os.pwrite(lock, b"%-20d" % os.getpid(), 0)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("another run has taken the copy over"))
    signal.signal(signal.SIGALRM, lambda *_: sys.exit(f"nothing has arrived for {IDLE_SECONDS // 60} minutes"))
    signal.alarm(IDLE_SECONDS)
    copy = Copy()
    try:
        os.makedirs(volume, exist_ok=True)
        os.chdir(volume)
        while (line := sys.stdin.buffer.readline()).endswith(b"\n"):
            verb, *words = json.loads(line)
            copy.alive()
            if (answer := getattr(copy, verb)(*words)) is not None:
                print(json.dumps(answer), flush=True)
    except OSError as error:
        sys.exit(f"{shown(error.filename)}: {error.strerror}")
    finally:
        copy.save()


def hold(lock):
    idle = 0
    while (idle := idle + 1) < IDLE_SECONDS:
        time.sleep(1)
        with suppress(ProcessLookupError, ValueError):
            os.kill(int(os.pread(lock, 20, 0)), 0)
            idle = 0


session = os.open(join(sys.argv[1], "session"), os.O_RDWR | os.O_CREAT)
if len(sys.argv) > 2:
    serve(session, sys.argv[2])
else:
    hold(session)
