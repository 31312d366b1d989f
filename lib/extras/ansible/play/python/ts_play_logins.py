"""The connection variables with which ts-play logs in to a host."""
from __future__ import annotations

import sys
from contextlib import suppress
from typing import Any

from ansible import context
from ansible.errors import AnsibleError
from ansible.template import Templar
from ts_play_hooks import Setup


def is_supported(connection: str, setup: Setup) -> bool:
    return connection.replace('.legacy.', '.builtin.') in setup['connections']


def option_vars(setup: Setup) -> dict[str, Any]:
    """The options that only Ansible parses, as variables."""
    options = context.CLIARGS
    return {
        'ansible_connection': options['connection'] not in ('ssh', 'smart') and options['connection'],
        'ansible_timeout': any(word.startswith(('--timeout', '-T')) for word in sys.argv) and options['timeout'],
        'ansible_ssh_common_args': options['ssh_common_args'],
        'ansible_ssh_extra_args': options['ssh_extra_args'],
        **setup['filePasswords'],
    }


def evaluate(names: list[str], variables: Any, templar: Any, defaults: dict[str, Any]) -> dict[str, Any]:
    found = {name: templar.template(variables[name]) for name in names if variables.get(name) is not None}
    return {**{name: value for name, value in defaults.items() if value and name in names}, **found}


def task_login(task: Any, variables: Any, templar: Any, has_become: bool, setup: Setup) -> dict[str, Any]:
    """Variables override the task's keywords, which override the options."""
    options = option_vars(setup)
    keywords = {
        'ansible_connection': (options['ansible_connection'] or task.connection not in ('ssh', 'smart')) and task.connection,
        'ansible_user': variables.get('ansible_ssh_user') is None and task.remote_user,
        'ansible_port': variables.get('ansible_ssh_port') is None and task.port,
        'ansible_become_method': task.become_method != context.CLIARGS['become_method'] and task.become_method,
        'ansible_become_exe': task.become_exe,
    }
    return evaluate(setup['loginVars'] + (setup['becomeVars'] if has_become else []), variables, templar, {**options, **keywords})


def host_logins(hosts: list[Any], manager: Any, loader: Any, setup: Setup) -> dict[str, dict[str, Any]]:
    """Lets ts-play validate logins and unlock keys before the run. Omits the hosts whose logins depend on a play."""
    logins = {}
    for host in hosts:
        variables = manager.get_vars(host=host)
        templar = Templar(loader=loader, variables=variables)
        with suppress(AnsibleError):
            # A password manager is queried only if a task needs the password.
            lazy = [name for name in setup['passwordVars'] if 'lookup(' in str(variables.get(name))]
            names = [name for name in setup['loginVars'] + setup['becomeVars'] if name not in lazy]
            # ts-play rejects the variables of a container connection that it would otherwise ignore.
            kind = str(variables.get('ansible_connection', 'ssh')).split('.')[-1]
            names += [name for name in variables if kind != 'ssh' and str(name).startswith(f'ansible_{kind}_')]
            login = evaluate(names, variables, templar, option_vars(setup))
            if is_supported(str(login.get('ansible_connection', 'ssh')), setup):
                logins[host.name] = login
            if variables.get('ansible_connection') in ('local', 'ansible.builtin.local'):
                setup['localHosts'].append(host.name)
    return logins
