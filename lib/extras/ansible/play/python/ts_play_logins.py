"""The connection variables with which ts-play logs in to a host."""
from __future__ import annotations

import sys
from contextlib import suppress
from typing import Any

from ansible import context
from ansible.errors import AnsibleError
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.template import Templar
from ansible.utils.display import Display
from ts_play_hooks import Setup


def is_supported(connection: str, setup: Setup) -> bool:
    return connection.replace('.legacy.', '.builtin.') in setup['connections']


def is_switched_on(variables: Any, templar: Any, name: str) -> bool:
    value = templar.template(variables.get(name, False))
    try:
        return bool(boolean(value))
    except TypeError:
        raise AnsibleError(f'{name} must be true or false, not {value!r}') from None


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


def settings_of_tasks(queue: Any, setup: Setup) -> dict[str, dict[str, Any]]:
    """By host, the connection variables that `set_fact` or `include_vars` has set."""
    manager, found = queue.get_variable_manager(), {}
    for host in queue.get_inventory().hosts.values():
        own = {**manager._vars_cache.get(host.name, {}), **manager._nonpersistent_fact_cache.get(host.name, {})}
        names = [name for name in setup['connectionVars'] if name in own]
        if names:
            variables = manager.get_vars(host=host)
            with suppress(AnsibleError):
                found[host.name] = evaluate(names, variables, Templar(loader=queue.get_loader(), variables=variables), {})
    return found


def changed_logins(changes: list[tuple[str, Any]], queue: Any, play: Any, setup: Setup) -> dict[str, Any]:
    """The logins that these tasks would use now, because `set_fact` may have changed the port or the user."""
    logins, allowed = {}, []
    for name, task in changes if not context.CLIARGS['check'] else []:
        try:
            variables = queue.get_variable_manager().get_vars(play=play, host=queue.get_inventory().get_host(name), task=task)
            templar = Templar(loader=queue.get_loader(), variables=variables)
            keywords = {f'ansible_become{key}': getattr(task, f'become{key}') for key in ('', '_user', '_method', '_flags')}
            become, user, method, flags = map(evaluate(list(keywords), variables, templar, keywords).get, keywords)
            has_sudo = boolean(become, strict=False) and user in (None, 'root') and str(method).endswith('sudo') and not flags
            login = {**task_login(task, variables, templar, has_sudo, setup), 'ansible_become': has_sudo}
            kind = str(login.get('ansible_connection', 'ssh'))
            logins.update({(name, repr(login)): (name, login)} if is_supported(kind, setup) and not kind.endswith('local') else {})
            allowed += [name] if is_switched_on(variables, templar, 'ts_play_allow_lock_out') else []
        except AnsibleError as error:
            reason = f'its connection variables are unknown now: {error}'
            Display().warning(f'the login to {name} is not tested after "{task.get_name()}", because {reason}')
    return {'logins': list(logins.values()), 'allowed': allowed, 'settings': settings_of_tasks(queue, setup)}
