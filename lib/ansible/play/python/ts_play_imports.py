"""To build a payload, Ansible parses all of its files in search of imports. This cache keeps only the imports of each file."""
from __future__ import annotations

import ast
import hashlib
import os
import re
from contextlib import suppress
from pathlib import Path
from typing import Any

from ansible.executor import module_common
from ts_play_hooks import Setup

# Newer versions of Ansible read these statements too.
OTHER_STATEMENTS = re.compile(rb'\nMETADATA\b|EmbedManager')
# It distinguishes a complete entry from an entry that a crash has truncated.
END = b'\n# end\n'


def imports_of(tree: ast.Module) -> bytes:
    """Ansible treats an import as optional unless it is at the top level."""
    imports = [node for node in ast.walk(tree) if isinstance(node, (ast.Import, ast.ImportFrom))]
    return '\n'.join(('' if node in tree.body else 'if 1: ') + ast.unparse(node) for node in imports).encode() + END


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
            temporary.write_bytes(imports_of(tree))
            temporary.replace(entry)
        return tree

    module_common.compile = parse
