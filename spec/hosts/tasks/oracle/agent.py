"""Runs on a lab host. Reads one request a line, as JSON, and answers it with one line."""
import json
import os
import stat
import subprocess
import sys


def shell(script):
    done = subprocess.run(["sh", "-ec", script], stdin=subprocess.DEVNULL, capture_output=True)
    if done.returncode != 0:
        raise RuntimeError(f"exit {done.returncode}: {script}\n{done.stderr.decode('latin1')}")
    return done.stdout.decode("latin1")


def content(path, mode):
    if stat.S_ISLNK(mode):
        return f"link {os.readlink(path)}"
    if not stat.S_ISREG(mode):
        return "directory" if stat.S_ISDIR(mode) else "other"
    with open(path, encoding="latin1", newline="") as file:
        return f"file {file.read()}"


def state(root, shows):
    found = {"shows": shell(shows)} if shows else {}
    for folder, folders, files in os.walk(root):
        for path in (os.path.join(folder, name) for name in folders + files):
            name, info = os.path.relpath(path, root), os.lstat(path)
            found[f"content {name}"] = content(path, info.st_mode)
            found[f"owner {name}"] = f"{info.st_uid}:{info.st_gid}"
            found[f"mode {name}"] = f"{stat.S_IMODE(info.st_mode):04o}"
            keys = sorted(os.listxattr(path, follow_symlinks=False))
            found[f"xattrs {name}"] = " ".join(f"{key}={os.getxattr(path, key).hex()}" for key in keys)
    return found


def ansible(calls):
    from run_tasks import run_tasks

    return run_tasks(calls)


os.umask(0o022)
answers = os.fdopen(os.dup(1), "w")
os.dup2(2, 1)
for line in sys.stdin:
    verb, *args = json.loads(line)
    try:
        answer = {"value": {"shell": shell, "state": state, "ansible": ansible}[verb](*args)}
    except RuntimeError as error:
        answer = {"error": str(error)}
    print(json.dumps(answer), file=answers, flush=True)
