"""Gives Ansible the inventory and the extra variables of the run."""
from __future__ import annotations

import os
from typing import Any

from ansible import constants, context
from ansible.inventory.data import InventoryData
from ansible.inventory.manager import InventoryManager
from ansible.vars.manager import VariableManager
from ts_play_hooks import Function, Setup, load_file, trusted, wrap
from ts_play_socket import ask, require


def translated_inventory(loader: Any, answer: dict[str, str]) -> Any:
    """For sources that only ts-play can read, such as TypeScript."""
    document = loader.load(trusted(answer['document']))
    constants.TRANSFORM_INVALID_GROUP_CHARS = 'ignore'
    data = InventoryData()
    for host, variables in document['hosts'].items():
        data.add_host(host, 'all')
        data.hosts[host].vars.update(variables)
    for group, hosts in document['groups'].items():
        data.add_group(group)
        for host in hosts:
            data.add_host(host, group)
    data.groups['all'].vars.update(document['common'])
    data.reconcile_inventory()
    return data


def read_own_inventory(setup: Setup) -> None:
    """Ansible reads the sources. ts-play tries only if Ansible can't parse one, because it accepts more file names."""
    unparsed = setup['unparsed'] = []

    @wrap(InventoryManager, 'parse_source')
    def parse_source(original: Function, self: Any, source: str, *args: Any, **kwargs: Any) -> Any:
        is_parsed = original(self, source, *args, **kwargs)
        if not is_parsed and source in setup['sources']:
            unparsed.append(source)
        return is_parsed

    @wrap(InventoryManager, 'parse_sources')
    def parse_sources(original: Function, self: Any, cache: bool = False) -> None:
        unparsed.clear()
        original(self, cache=cache)
        answer = ask(type='inventory') if unparsed else {}
        if 'document' in answer:
            self._inventory = translated_inventory(self._loader, answer)


def share_inventory(setup: Setup) -> None:
    """Ansible must see the same hosts as the typed plays."""
    @wrap(InventoryManager, 'parse_sources')
    def parse_sources(original: Function, self: Any, cache: bool = False) -> None:
        self._sources = setup['sources']
        if self._sources:
            original(self, cache=cache)
        if not self._sources or not all(host in self.hosts for host in setup['hosts']):
            self._inventory = translated_inventory(self._loader, require(type='inventory'))
        # Ansible looks for group_vars and host_vars in each source, and beside the playbook.
        known = [source if os.path.isdir(source) else os.path.dirname(source) for source in [*self._sources, *context.CLIARGS['args']]]
        self._sources = self._sources + [folder for folder in setup['varsFolders'] if folder not in known]


def install(setup: Setup) -> None:
    if setup['mergesMaps']:
        constants.DEFAULT_HASH_BEHAVIOUR = 'merge'
    if setup['readsInventory']:
        read_own_inventory(setup)
    else:
        share_inventory(setup)

    @wrap(VariableManager, '__init__')
    def add_extra_vars(original: Function, self: Any, *args: Any, **kwargs: Any) -> None:
        original(self, *args, **kwargs)
        if self._loader is None:
            return
        self.extra_vars.update(self._loader.load(trusted(setup['extraVars'])))
        for name, path in setup['extraFiles']:
            self.extra_vars[name] = load_file(self._loader, path).get(name, self.extra_vars[name])
        if 'limit' in setup:
            self._options_vars['ansible_limit'] = setup['limit']
