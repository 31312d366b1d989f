"""Renders the templates of all roles in a folder, as Ansible's module `template` does.

Prints a line of JSON for each distinct template. Its variables are the defaults and vars of its role, and HOST. A variable that is
still undefined gets its name as its value.
"""
import json
import os
import re
import sys
from pathlib import Path

os.environ.update(ANSIBLE_COLLECTIONS_SCAN_SYS_PATH='false', ANSIBLE_COLLECTIONS_PATH=os.devnull)

from ansible import template
from ansible.parsing.dataloader import DataLoader
from ansible.plugins import loader as plugins

IS_CURRENT = hasattr(template, 'trust_as_template')
# Other lookups run commands, write files or use the network.
LOOKUPS = 'dict env file fileglob first_found flattened items list nested sequence subelements template together varnames vars'
FACTS = dict(
    hostname='web1', fqdn='web1.example.org', domain='example.org', os_family='Debian', distribution='Debian',
    distribution_release='bookworm', distribution_version='12.5', distribution_major_version='12', architecture='x86_64',
    system='Linux', service_mgr='systemd', memtotal_mb=3900, processor_vcpus=4, processor_cores=2, local={},
    default_ipv4=dict(address='192.0.2.7', interface='eth0'), all_ipv4_addresses=['192.0.2.7'], all_ipv6_addresses=[],
)
HOST = {'ansible_facts': FACTS, 'ansible_host': '192.0.2.7', **{f'ansible_{name}': value for name, value in FACTS.items()}}
OWN = dict(inventory_hostname='web1', inventory_hostname_short='web1', group_names=['ungrouped'])
MAGIC = dict(OWN, groups=dict(all=['web1'], ungrouped=['web1']), hostvars=dict(web1=OWN), ansible_managed='Ansible managed')


def allow_only_reading_lookups():
    get = plugins.lookup_loader.get

    def guarded(name, *args, **kwargs):
        if name.split('.')[-1] not in LOOKUPS.split():
            raise RuntimeError(f'the lookup {name} is off')
        return get(name, *args, **kwargs)
    plugins.lookup_loader.get = guarded


def render(source, role, files, given):
    variables = dict(MAGIC, ansible_search_path=[str(role)])
    for file in files:
        variables.update(loader.load_from_file(file, unsafe=True, **(dict(trusted_as_template=True) if IS_CURRENT else {})) or {})
    templar = template.Templar(loader=loader, variables={**variables, **given}).copy_with_new_env(
        searchpath=[str(role / 'templates'), str(role), str(source.parent)])
    text = source.read_bytes().decode()
    if not IS_CURRENT:
        return templar.do_template(text, escape_backslashes=False) or ''
    result = templar.template(template.trust_as_template(text), escape_backslashes=False)
    return '' if result is None else str(result)


def answer(source, role):
    patterns = ('defaults/main.y*ml', 'defaults/main/*.y*ml', 'vars/main.y*ml')
    files = [str(file) for pattern in patterns for file in sorted(role.glob(pattern))]
    # `-e @FILE`, by which ts-play gets them, refuses an empty file.
    files = [file for file in files if re.search(rb"(?m)^ *\w", Path(file).read_bytes())]
    given = dict(HOST)
    while True:
        try:
            return dict(files=files, given=given, text=render(source, role, files, given))
        except Exception as error:
            missing = re.search(r"'(\w+)' is undefined", str(error))
            if not missing or missing[1] in given or len(given) > len(HOST) + 4:
                return dict(error=str(error)[:200])
            given[missing[1]] = missing[1]


getattr(plugins, 'init_plugin_loader', lambda: None)()
allow_only_reading_lookups()
loader = DataLoader()
seen = set()
for source in sorted(Path(sys.argv[1]).resolve().glob('**/templates/**/*.j2')):
    content = source.read_bytes() if source.is_file() else b''
    if re.search(rb'\{[{%]', content) and content not in seen:
        seen.add(content)
        role = next(folder for folder in source.parents if folder.name == 'templates').parent
        print(json.dumps(dict(source=str(source), **answer(source, role))))
