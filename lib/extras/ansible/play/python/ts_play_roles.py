"""Builds the play for ansibleRole. It has all Ansible roles of the typed play, but runs only the selected ones."""
from __future__ import annotations

import os
from typing import Any, Iterator

from ansible import constants
from ansible.executor.play_iterator import IteratingStates
from ansible.playbook import Playbook
from ansible.playbook.block import Block
from ansible.playbook.play import Play
from ansible.plugins.loader import add_all_plugin_dirs
from ansible.plugins.strategy import StrategyBase
from ansible.utils.collection_loader import AnsibleCollectionConfig
from ansible.vars.manager import VariableManager
from ts_play_hooks import Function, trusted, wrap
from ts_play_socket import require


def add_defaults(document: Any, variables: Any) -> None:
    """The play's defaults override those of roles. The defaults of typed roles have the lowest precedence."""
    for name, value in document['playDefaults'].items():
        variables._inventory.groups['all'].vars.setdefault(name, value)

    @wrap(VariableManager, 'get_vars')
    def get_vars(original: Function, self: Any, play: Any = None, host: Any = None, *args: Any, **kwargs: Any) -> Any:
        found = original(self, play, host, *args, **kwargs)
        for name, value in (document['roleDefaults'].get(host.name, {}) if play and host else {}).items():
            found.setdefault(name, value)
            found.get('vars', {}).setdefault(name, value)
        return found


def report_ended_hosts() -> None:
    """The typed roles of the play must not run on a host for which a `meta` task has ended the play."""
    @wrap(StrategyBase, '_execute_meta')
    def execute_meta(original: Function, self: Any, task: Any, play_context: Any, iterator: Any, target_host: Any) -> Any:
        results = original(self, task, play_context, iterator, target_host)
        action = task.args.get('_raw_params')
        if action in ('end_host', 'end_batch', 'end_play') and iterator.get_host_state(target_host).run_state == IteratingStates.COMPLETE:
            require(type='leave', hosts=[target_host.name] if action == 'end_host' else None, endsPlay=action == 'end_play')
        return results


def selected_blocks(play: Any, roles: dict[str, Any]) -> Iterator[Any]:
    gathering = [role['index'] for role in roles['lateFacts'] if role['isExplicit'] or constants.DEFAULT_GATHERING != 'explicit']
    for index in roles['selected']:
        if index in gathering[:1]:
            task = {'name': 'Gathering Facts', 'gather_facts': {}, 'tags': ['always']}
            yield Block.load({'block': [task]}, play=play, variable_manager=play.get_variable_manager(), loader=play.get_loader())
        yield from play.roles[index].compile(play=play)


def load_roles(roles: dict[str, Any], variables: Any, loader: Any) -> Any:
    constants.DEFAULT_ROLES_PATH = [os.path.join(folder, 'roles') for folder in roles['folders']] + constants.DEFAULT_ROLES_PATH
    AnsibleCollectionConfig.playbook_paths = roles['folders']
    for folder in roles['folders']:
        add_all_plugin_dirs(folder)
    # Ansible expects every play to come from a file, but does not read it.
    file_name = os.path.join(roles['basedir'], '<ansibleRole>')
    document = loader.load(trusted(roles['document']), file_name)
    add_defaults(document, variables)
    report_ended_hosts()
    Play._compile_roles = lambda play: list(selected_blocks(play, roles))
    playbook = Playbook(loader)
    playbook._basedir = roles['basedir']
    playbook._file_name = file_name
    loader.set_basedir(roles['basedir'])
    playbook._entries = [Play.load(document['play'], variables, loader)]
    return playbook
