"""SQLite databases of apps that go on writing: copies that are whole, and whether a copy is.

Usage: databases.py copy FOLDER
         Copies every database under FOLDER/config to the same place under FOLDER/databases, and
         writes to FOLDER/excluded the paths that the copies stand for, with their journals.
       databases.py check FOLDER
         Fails unless every database under FOLDER is whole, and FOLDER/problems is empty.

SQLite's own backup takes its locks, so that no page of a copy is older than another. For that it has
to run on the node where the app runs: memory shared between processes is part of those locks.
"""

import os
import re
import shutil
import socket
import sqlite3
import stat
import sys
import time
from contextlib import closing, suppress
from pathlib import Path
from urllib.parse import quote

MAGIC = b"SQLite format 3\0"
# Plex sorts and searches by functions that are in its own SQLite alone.
BEYOND_US = ("no such collation sequence", "unknown tokenizer", "no such module", "no such function")
PATIENCE_SECONDS = 60
LOCK_SECONDS = 5
JOURNALS = ("-wal", "-shm", "-journal")
# See volume.sh.
NOT_DATA = {"lost+found", *os.environ.get("IGNORED", "").split()}


def files(folder, left_out=lambda name: False):
    """Path and status of every file under a folder, without holding their names in memory."""
    # What is gone since it was listed needs no backup, and restic reports what cannot be read.
    with suppress(FileNotFoundError, PermissionError), os.scandir(folder) as entries:
        for entry in entries:
            with suppress(FileNotFoundError, PermissionError):
                if left_out(entry.name):
                    continue
                if entry.is_dir(follow_symlinks=False):
                    yield from files(entry.path)
                elif entry.is_file(follow_symlinks=False):
                    yield entry.path, entry.stat(follow_symlinks=False)


def start_of(file, size):
    with suppress(FileNotFoundError, PermissionError), open(file, "rb") as opened:
        return opened.read(size)


def is_database(file, status):
    """Whatever its name."""
    return status.st_size >= 512 and start_of(file, len(MAGIC)) == MAGIC


def trouble(file):
    """What is wrong with a database; None when nothing is, or nothing that can be seen from here."""
    connection = sqlite3.connect(file)
    try:
        rows = connection.execute("PRAGMA quick_check(1)").fetchall()
        return None if rows == [("ok",)] else str(rows[0][0])
    except sqlite3.DatabaseError as error:
        return None if str(error).startswith(BEYOND_US) else str(error)
    finally:
        connection.close()


def remove(database):
    for suffix in ("", *JOURNALS):
        Path(database + suffix).unlink(missing_ok=True)


def copy_by_sqlite(source, target):
    def stop_if_locked(status, _remaining, _total):
        if status in (sqlite3.SQLITE_BUSY, sqlite3.SQLITE_LOCKED):
            raise TimeoutError

    name = f"file:{quote(os.fsencode(source))}?mode=rw"
    with closing(sqlite3.connect(name, uri=True, timeout=LOCK_SECONDS)) as reading:
        with closing(sqlite3.connect(target)) as writing:
            reading.backup(writing, pages=-1, progress=stop_if_locked)


def copy_locked(source, target):
    """Copies a database that its app keeps locked, as a power cut would leave it."""

    def version():
        return os.stat(source).st_ctime_ns, start_of(source, 100), start_of(source + "-wal", 32)

    until = time.monotonic() + PATIENCE_SECONDS
    while time.monotonic() < until:
        remove(target)
        before = version()
        # The times of files advance in steps of some milliseconds.
        time.sleep(0.02)
        for suffix in ("", "-wal", "-journal"):
            with suppress(FileNotFoundError):
                shutil.copyfile(source + suffix, target + suffix)
        if version() == before:
            return True
    return False


def copy_one(source, target, found):
    """Copies one database, or returns what is wrong. The original stays as it is and in use."""
    os.makedirs(os.path.dirname(target), exist_ok=True)
    try:
        try:
            copy_by_sqlite(source, target)
        except (TimeoutError, sqlite3.OperationalError):
            if not copy_locked(source, target):
                return "it is locked and never at rest"
        # The copy is one file, whatever the original keeps beside it.
        with closing(sqlite3.connect(target)) as writing:
            writing.execute("PRAGMA journal_mode=DELETE")
    except sqlite3.DatabaseError as error:
        return str(error)
    wrong = trouble(target)
    # As root it copies files of others.
    os.chmod(target, stat.S_IMODE(found.st_mode))
    if os.getuid() == 0:
        os.chown(target, found.st_uid, found.st_gid)
    return wrong


def save_valkey(host):
    """Has Valkey write what it has in memory."""
    until = time.monotonic() + PATIENCE_SECONDS
    while True:
        try:
            with socket.create_connection((host, 6379), PATIENCE_SECONDS) as server:
                server.sendall(f"AUTH {os.environ['VALKEY_PASSWORD']}\r\nSAVE\r\nQUIT\r\n".encode())
                answer = server.makefile().read().split()
        except OSError as error:
            answer = [str(error)]
        if answer == ["+OK"] * 3:
            return
        if time.monotonic() > until:
            sys.exit(f"not saved: Valkey does not write its data: {' '.join(answer)}")
        time.sleep(1)


def copy(folder):
    source, target = f"{folder}/config", f"{folder}/databases"
    if "VALKEY_HOST" in os.environ:
        save_valkey(os.environ["VALKEY_HOST"])
    with os.scandir(source) as entries:
        if all(entry.name in {*NOT_DATA, ".restoring"} for entry in entries):
            # The kubelet is about to create the subPath of the next step, which would look like data.
            # So the volume has to be compared with the backups before its app starts; see volume.sh.
            if "GETS_SUBPATH" in os.environ:
                os.makedirs(f"{source}/.restoring", exist_ok=True)
                Path(f"{source}/.restoring/found").touch()
                os.sync()
            return
    with suppress(FileNotFoundError):
        if os.listdir(f"{source}/.restoring") != ["found"]:
            return
    # With this file, a volume that its app empties is not taken for a lost one. It is not there from
    # the start, because some apps set up only an empty folder. A full volume is saved without it.
    # It has the marks of the volume's backups; see common.sh.
    mark, flags = os.urandom(8).hex(), os.O_WRONLY | os.O_CREAT | os.O_APPEND | os.O_NOFOLLOW | os.O_SYNC
    with suppress(OSError):
        with open(os.open(f"{source}/.bramble", flags, 0o644), "w", encoding="utf-8") as marks:
            marks.write(f"{mark}\n")
        Path(f"{folder}/mark").write_text(mark, encoding="utf-8")
    os.makedirs(target, exist_ok=True)
    excluded, blocks, count = [], 0, 0
    for file, found in files(source, lambda name: name.startswith(".before-restore-")):
        blocks += found.st_blocks / max(found.st_nlink, 1)
        if not is_database(file, found):
            continue
        name = os.path.relpath(file, source)
        try:
            wrong = copy_one(file, f"{target}/{name}", found)
        except FileNotFoundError:
            remove(f"{target}/{name}")
            continue
        if wrong is not None:
            print(f"{name} is damaged: {wrong}")
            remove(f"{target}/{name}")
            with open(f"{target}/.bramble-damaged", "ab") as damaged:
                damaged.write(os.fsencode(name) + b"\n")
            continue
        count += 1
        # An original whose name is no plain pattern for restic is saved too; its copy replaces it.
        if re.fullmatch(r"[\w/. -]*\w", file):
            excluded += [f"{file}{suffix}\n" for suffix in ("", *JOURNALS)]
    Path(f"{target}/.bramble-kilobytes").write_text(str(int(blocks / 2)), encoding="utf-8")
    Path(f"{folder}/excluded").write_text("".join(excluded), encoding="utf-8")
    print(f"found {count} SQLite database(s) to back up")


def check(folder):
    problems = os.fsdecode(Path(f"{folder}/problems").read_bytes()).splitlines()
    found = [file for file, status in files(folder) if is_database(file, status)]
    for file in found:
        wrong = trouble(file)
        if wrong is not None:
            problems.append(f"{os.path.relpath(file, folder)} is damaged: {wrong}")
    if problems:
        sys.exit("\n".join(problems))
    if found:
        print(f"{len(found)} SQLite database(s), none damaged")


def main(arguments):
    sys.stdout.reconfigure(errors="backslashreplace")
    match arguments:
        case ["copy", folder]:
            copy(folder)
        case ["check", folder]:
            check(folder)
        case _:
            sys.exit(__doc__)


main(sys.argv[1:])
