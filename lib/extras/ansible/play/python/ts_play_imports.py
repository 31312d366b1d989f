"""To build a payload, Ansible parses all of its files in search of imports. This cache keeps only the imports of each file."""
from __future__ import annotations

import ast
import hashlib
import os
import re
from contextlib import suppress
from functools import lru_cache
from importlib.machinery import PathFinder
from pathlib import Path
from typing import Any

from ansible.executor import module_common
from ts_play_hooks import Function, Setup, replaced, wrap

# Newer versions of Ansible read these statements too.
OTHER_STATEMENTS = re.compile(rb'\nMETADATA\b|EmbedManager')
# It distinguishes a complete entry from an entry that a crash has truncated.
END = b'\n# end\n'


def imports_of(tree: ast.Module) -> bytes:
    """Ansible treats an import as optional unless it is at the top level."""
    imports = [node for node in ast.walk(tree) if isinstance(node, (ast.Import, ast.ImportFrom))]
    return '\n'.join(('' if node in tree.body else 'if 1: ') + ast.unparse(node) for node in imports).encode() + END


def build_archive(original: Function, name: str, qualified_name: str, source: bytes, archive: Any, *args: Any, **kwargs: Any) -> Any:
    """Ansible searches for a file with each imported name, although most names are functions. One listing per directory suffices."""
    find_spec = PathFinder.find_spec

    @lru_cache(maxsize=None)
    def stems_in(directory: str) -> set[str]:
        return {entry.partition('.')[0] for entry in os.listdir(directory)} if os.path.isdir(directory) else set()

    @lru_cache(maxsize=None)
    def find_utility(module: str, *directories: str) -> Any:
        return find_spec(module, directories) if any(module.rpartition('.')[2] in stems_in(each) for each in directories) else None

    def find(module: str, path: Any = None, target: Any = None) -> Any:
        return find_utility(module, *path) if path and module.startswith('ansible.module_utils.') else find_spec(module, path, target)

    # The archive is rarely sent.
    archive.compresslevel = 1
    with replaced(PathFinder, 'find_spec', find):
        return original(name, qualified_name, source, archive, *args, **kwargs)


def install(setup: Setup) -> None:
    if 'importsCache' not in setup:
        return

    def parse(source: str | bytes, name: str, mode: str, flags: int = 0, **options: Any) -> Any:
        if flags != ast.PyCF_ONLY_AST or not isinstance(source, bytes) or OTHER_STATEMENTS.search(source):
            return compile(source, name, mode, flags, **options)
        entry = Path(setup['importsCache'], hashlib.sha256(source).hexdigest())
        with suppress(OSError, SyntaxError, ValueError):
            imports = entry.read_bytes()
            if imports.endswith(END):
                return ast.parse(imports, name)
        tree = ast.parse(source, name)
        with suppress(OSError):
            entry.parent.mkdir(0o700, parents=True, exist_ok=True)
            temporary = entry.with_suffix(f'.{os.getpid()}')
            try:
                temporary.write_bytes(imports_of(tree))
                temporary.replace(entry)
            finally:
                temporary.unlink(missing_ok=True)
        return tree

    module_common.compile = parse
    wrap(module_common, 'recursive_finder')(build_archive)
