"""Answers questions about inventories with ansible-core: one line of JSON for each question, one for each answer."""

import functools
import json
import os
import sys

os.environ['ANSIBLE_CONFIG'] = os.path.join(os.path.dirname(os.path.abspath(__file__)), 'ansible.cfg')

from ansible import constants, context, template  # noqa: E402
from ansible.cli import inventory as inventory_cli  # noqa: E402
from ansible.inventory import group as groups  # noqa: E402
from ansible.inventory.manager import InventoryManager  # noqa: E402
from ansible.module_utils.common.collections import ImmutableDict  # noqa: E402
from ansible.parsing.dataloader import DataLoader  # noqa: E402
from ansible.plugins import loader as plugins  # noqa: E402
from ansible.utils.display import Display  # noqa: E402
from ansible.utils.vars import load_extra_vars  # noqa: E402
from ansible.vars.hostvars import HostVars  # noqa: E402
from ansible.vars.manager import VariableManager  # noqa: E402

# These differ between ansible-core 2.14 and 2.20.
INTERNAL_VARS = getattr(inventory_cli, 'INTERNAL_VARS', None) or constants.INTERNAL_STATIC_VARS
trusted = getattr(template, 'trust_as_template', str)
if hasattr(plugins, 'init_plugin_loader'):
    plugins.init_plugin_loader()

warnings = []
Display.warning = lambda self, msg, *args, **kwargs: warnings.append(str(msg))
Display.deprecated = lambda self, *args, **kwargs: None

# Ansible searches its folders for plugins several times for each host, which takes most of the time.
for each in (plugins.vars_loader, plugins.connection_loader):
    each.all = functools.lru_cache(lambda search=each.all, **options: list(search(**options)))


class OrderedSet(dict):
    """Ansible walks nested groups in the order of Python's sets, which differs between processes. This is the order meant."""

    def __init__(self, items=()):
        super().__init__(dict.fromkeys(items))

    def add(self, item):
        self[item] = None

    def update(self, items):
        super().update(dict.fromkeys(items))

    def remove(self, item):
        del self[item]

    def difference_update(self, items):
        for item in items:
            self.pop(item, None)

    def copy(self):
        return OrderedSet(self)


groups.set = OrderedSet


def attempt(work):
    """The result of a function with its warnings, or its error."""
    before = len(warnings)
    try:
        return {'value': work(), 'warnings': warnings[before:]}
    except Exception as error:  # Ansible also raises Python's own errors.
        return {'error': str(error), 'warnings': warnings[before:]}


def answer(question):
    os.chdir(question['folder'])
    context.CLIARGS = ImmutableDict(extra_vars=tuple(map(trusted, question['extraVars'])))
    constants.DEFAULT_HASH_BEHAVIOUR = question['hashBehaviour']
    load_extra_vars.extra_vars = None
    loader = DataLoader()
    loader.set_basedir(question['folder'])
    inventory = InventoryManager(loader=loader, sources=question['sources'])
    manager = VariableManager(loader=loader, inventory=inventory)
    loader.set_basedir(question['playbookFolder'])
    hosts = list(inventory.hosts.values())

    def select(pattern, limit):
        # A cached pattern gives no warnings.
        inventory.clear_caches()
        inventory.subset(limit)
        try:
            if limit is not None and not inventory.get_hosts('all'):
                raise ValueError('ansible-playbook stops: the limit does not match any hosts')
            return [host.name for host in inventory.get_hosts(pattern)]
        finally:
            inventory.subset(None)

    def templated(host):
        values = manager.get_vars(host=host, include_hostvars=False, stage='all')
        values['hostvars'] = HostVars(inventory=inventory, variable_manager=manager, loader=loader)
        templar = template.Templar(loader=loader, variables=values)
        return {name: attempt(lambda: templar.template(value)) for name, value in values.items() if is_own(name)}

    def plain(host):
        values = manager.get_vars(host=host, include_hostvars=False, stage='all')
        return {name: value for name, value in values.items() if is_own(name)}

    return {
        'hosts': [host.name for host in hosts],
        'groups': {name: [host.name for host in group.get_hosts()] for name, group in inventory.groups.items()},
        'groupsOf': {host.name: merge_order(host) for host in hosts},
        'vars': {host.name: (templated if question['templated'] else plain)(host) for host in hosts},
        'selected': [
            attempt(lambda: select(each['pattern'], each.get('limit'))) for each in question['patterns']
        ],
    }


def is_own(name):
    return name not in INTERNAL_VARS and name != 'hostvars'


def merge_order(host):
    """The groups of a host, from the one whose variables are replaced first to the one that wins."""
    return [group.name for group in sorted(host.get_groups(), key=lambda group: (group.depth, group.priority, group.name))]


for line in sys.stdin:
    warnings.clear()
    result = attempt(lambda: answer(json.loads(line)))
    print(json.dumps(result, default=str), flush=True)
