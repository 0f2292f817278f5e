"""The folder of a volume on an NFS export. Usage: nfs-folder.py list|measure|delete FOLDER
or: nfs-folder.py examine|marks FOLDER SCRIPT [MARK]

`list` prints its name if it exists, and the names of its old copies.
`examine` and `marks` are verbs of move.sh, whose text is SCRIPT.
"""

import json
import os
import stat
import sys
import time


def become(folder):
    """A server may take root for nobody, so work as the owner of each folder."""
    os.seteuid(0)
    os.seteuid(folder.st_uid)


def visit(path, parent, deletes):
    """Returns the bytes below a path. It follows no link."""
    become(parent)
    own = os.lstat(path)
    size = own.st_blocks * 512
    is_folder = stat.S_ISDIR(own.st_mode)
    if is_folder:
        become(own)
        if deletes and own.st_mode & 0o700 != 0o700:
            os.chmod(path, own.st_mode | 0o700)
        size += sum(visit(os.path.join(path, name), own, deletes) for name in os.listdir(path))
    if deletes:
        become(parent)
        (os.rmdir if is_folder else os.unlink)(path)
    return size


def ask(verb, folder, script, *more):
    """The marks belong to the user of the backups, who can read all files."""
    become(os.stat(folder))
    marks = os.path.join(folder, ".bramble")
    user = os.lstat(marks if os.path.lexists(marks) else folder).st_uid
    os.seteuid(0)
    os.setuid(user)
    above, name = os.path.split(folder)
    os.chdir(above)
    os.execvpe("sh", ["sh", "-c", script, "move", verb, name, *more], {**os.environ, "RESULT_FILE": "-"})


def main(verb, folder, *more):
    above, name = os.path.split(folder)
    parent = os.stat(above)
    become(parent)
    names = os.listdir(above)
    if verb == "list":
        return {"names": sorted(one for one in names if one.split(".unused-")[0] == name)}
    if name not in names:
        return {}
    if verb in ("examine", "marks"):
        ask(verb, folder, *more)
    # No new volume of this name may find half of the files.
    if verb == "delete" and ".unused-" not in name:
        aside = folder + time.strftime(".unused-%Y%m%dT%H%M%SZ", time.gmtime())
        os.rename(folder, aside)
        folder = aside
    return {"bytes": visit(folder, parent, verb == "delete")}


try:
    print(json.dumps(main(*sys.argv[1:])))
except OSError as error:
    sys.exit(f"{error.filename}: {error.strerror}")
