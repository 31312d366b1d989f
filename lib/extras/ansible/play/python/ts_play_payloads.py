"""Runs modules from the host's cache, so that the host neither receives nor compiles a module again for each task."""
from __future__ import annotations

import ast
import base64
import hashlib
import io
import json
import re
import zipfile
import zlib
from pathlib import Path
from typing import Any, Callable, Tuple

from ansible.release import __version__
from ansible.utils.display import Display
from ts_play_socket import WORKSPACE

Reply = Tuple[int, bytes, bytes]

# Ansible's wrapper before and since 2.19. Neither pattern matches with coverage, a debugger or a limit for open files.
OLD_WRAPPER = re.compile(
    r"""\n +ZIPDATA = b?['"]+(?P<zip>[\w+/=]+)['"]+\n.*?basic\._ANSIBLE_ARGS = json_params\s+"""
    r"""runpy\.run_module\(mod_name='(?P<name>[\w.]+)'.*?\n +ANSIBALLZ_PARAMS = (?P<params>['"][^\n]+)""",
    re.S | re.A,
)
NEW_WRAPPER = re.compile(
    r"\n +_ansiballz_main\(\nansible_module=.*\nmodule_fqn='(?P<name>[\w.]+)',\nprofile='(?P<profile>\w+)',\ndate_time=.*\n"
    r"rlimit_nofile=0,\nparams=(?P<params>.+),\nextensions=\{\},\n(?:secrets=frozenset\((?P<secrets>.*)\),\n)?"
    r"zip_data='(?P<zip>[\w+/=]+)',\n\)\n$",
    re.A,
)
NEW_CALL = re.compile(
    r'_loader\.run_module\(\s*json_params=\w+,\s+profile=\w+,\s+module_fqn=\w+,\s+modlib_path=\w+,\s+extensions=\w+'
    r'(?:,\s+secrets=\w+)?,?\s*\)'
)

NOT_STARTED = 199
# Also valid in Python 2, which can't use the cache.
BOOTSTRAP = """import sys
sys.path = [path for path in sys.path if path not in ('', '.')]
try:
    exec(%(runner)a)
    path = find_package(%(cache)a, %(key)a, %(packed)a)
except Exception:
    path = None
if not path:
    print(%(key)a)
    sys.exit(%(code)d)
run_module(path, %(name)a, %(params)a, %(profile)a, %(secrets)a)
"""
SOURCES = {'runner': Path(WORKSPACE, 'cached_module.py').read_text(), 'cache': Path(WORKSPACE, 'host_cache.py').read_text()}


def parse(payload: bytes) -> dict[str, Any] | None:
    """Returns the parts of a module's payload, or None if the payload is not recognized."""
    if b'\ndef _ansiballz_main(' not in payload[:10000]:
        return None
    text = payload.decode('utf-8', 'replace')
    if NEW_CALL.search(text):
        found = NEW_WRAPPER.search(text)
    else:
        found = None if 'resource.setrlimit' in text else OLD_WRAPPER.search(text)
    if found is None:
        return None
    parts = {'profile': None, 'secrets': None, **found.groupdict(), 'params': ast.literal_eval(found['params'])}
    if parts['secrets'] is not None:
        parts['secrets'] = list(ast.literal_eval(parts['secrets'] or '[]'))
    return parts


def run_payload(run: Callable[[bytes], Reply], payload: bytes, target: str) -> Reply:
    """Tries the cache, then fills it, and then sends the original payload. The module runs once. `target` names the host and user."""
    # Workers are processes, so a file records that a host can't use the cache.
    unusable = Path(WORKSPACE, 'no-cache-' + hashlib.sha256(target.encode()).hexdigest())
    parts = None if unusable.exists() else parse(payload)
    if parts is None:
        if b'ansiballz' in payload and not unusable.exists():
            Display().warning(f'the module cache is off, because it does not support ansible-core {__version__} with these settings')
        return run(payload)
    # The archive itself contains timestamps.
    with zipfile.ZipFile(io.BytesIO(base64.b64decode(parts['zip']))) as archive:
        files = json.dumps({name: archive.read(name).decode('latin-1') for name in sorted(archive.namelist())}).encode()
    key = hashlib.sha256(files).hexdigest()[:32]
    for sends_files in (False, True):
        packed = base64.b64encode(zlib.compress(files)).decode() if sends_files else None
        code, stdout, stderr = run((BOOTSTRAP % {**SOURCES, **parts, 'key': key, 'packed': packed, 'code': NOT_STARTED}).encode())
        if code != NOT_STARTED or key.encode() not in stdout.splitlines():
            return code, stdout, stderr
    unusable.touch()
    return run(payload)
