"""Runs the user's ansible-playbook with ts-play's hooks. Arguments: the directory of the package ansible, then the command line."""
from __future__ import annotations

import gc
import importlib
import os
import sys
from types import ModuleType

HOOKS = ('secrets', 'terminal', 'masking', 'inventory', 'connections', 'imports', 'ported', 'plays', 'handlers')


def import_ansible(settings: dict[str, str]) -> ModuleType:
    """Ansible reads its settings on import. Commands on the controller, such as ansible-vault, get the user's environment."""
    original = {name: os.environ[name] for name in settings if name in os.environ}
    os.environ.update(settings)
    playbook = importlib.import_module('ansible.cli.playbook')
    for name in settings:
        del os.environ[name]
    os.environ.update(original)
    return playbook


def main() -> None:
    _, site, *sys.argv = sys.argv
    sys.path[:0] = [path for path in (os.path.dirname(__file__), site) if path not in sys.path]
    from ts_play_socket import WORKSPACE, require
    # Imports create no garbage, and a collection in a forked worker would copy their memory pages.
    gc.disable()
    setup = require(type='setup')
    sys.argv += setup['privateArgs']
    playbook = import_ansible({**setup['settings'], 'ANSIBLE_LOCAL_TEMP': os.path.join(WORKSPACE, 'tmp')})
    for name in HOOKS:
        importlib.import_module('ts_play_' + name).install(setup)
    gc.freeze()
    gc.enable()
    playbook.main()


if __name__ == '__main__':
    main()
