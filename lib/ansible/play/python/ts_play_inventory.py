"""Gives Ansible the inventory and the extra variables of the run."""
import os

from ansible import constants, context
from ansible.inventory.data import InventoryData
from ansible.inventory.manager import InventoryManager
from ansible.vars.manager import VariableManager
from ts_play_hooks import load_file, trusted, wrap
from ts_play_socket import require


def translated_inventory(loader):
    """For sources that only ts-play can read, such as TypeScript."""
    document = loader.load(trusted(require(type='inventory')['document']))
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


def install(setup):
    if setup['mergesMaps']:
        constants.DEFAULT_HASH_BEHAVIOUR = 'merge'

    @wrap(InventoryManager, 'parse_sources')
    def parse_sources(original, self, cache=False):
        self._sources = setup['sources']
        if self._sources:
            original(self, cache=cache)
        if not self._sources or not all(host in self.hosts for host in setup['hosts']):
            self._inventory = translated_inventory(self._loader)
        # Ansible looks for group_vars and host_vars in each source, and beside the playbook.
        known = [source if os.path.isdir(source) else os.path.dirname(source) for source in [*self._sources, *context.CLIARGS['args']]]
        self._sources = self._sources + [folder for folder in setup['varsFolders'] if folder not in known]

    @wrap(VariableManager, '__init__')
    def add_extra_vars(original, self, *args, **kwargs):
        original(self, *args, **kwargs)
        if self._loader is None:
            return
        self._extra_vars = dict(self._loader.load(trusted(setup['extraVars'])))
        for name, path in setup['extraFiles']:
            self._extra_vars[name] = load_file(self._loader, path).get(name, self._extra_vars[name])
        if 'limit' in setup:
            self._options_vars['ansible_limit'] = setup['limit']
