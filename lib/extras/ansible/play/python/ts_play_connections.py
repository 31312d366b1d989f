"""Replaces the connection plugin that a task selects, so that the user's connection variables keep their values."""
from __future__ import annotations

import time
from functools import lru_cache
from types import SimpleNamespace
from typing import Any

from ansible.errors import AnsibleError
from ansible.executor.task_executor import TaskExecutor
from ansible.plugins.loader import action_loader, connection_loader
from ansible.plugins.strategy import StrategyBase
from ansible.template import Templar
from ts_play_become import needs_password_prompt
from ts_play_hooks import Function, Setup, action_of, replaced, wrap
from ts_play_logins import is_supported, is_switched_on, task_login
from ts_play_socket import require

SWITCH = 'ts_play_ansible_ssh'


def add_lock_and_cache(native: Any, ours: Any) -> None:
    """A task that does not contact the host, such as debug, takes no lock."""
    lock_once = lru_cache(maxsize=None)(ours.lock_host)

    def transfer(original: Function, *args: Any, **kwargs: Any) -> Any:
        lock_once()
        return original(*args, **kwargs)

    for name in ('put_file', 'fetch_file'):
        wrap(native, name)(transfer)

    @wrap(native, 'exec_command')
    def exec_command(original: Function, cmd: str, in_data: Any = None, sudoable: bool = True) -> Any:
        lock_once()
        return ours.run_cached(lambda stdin: original(cmd, stdin or None, sudoable), in_data, sudoable and native.become)


def wait_for_login(action: Any, ours: Any) -> None:
    """wait_for_connection begins with the run's wait for a first login, which reports its progress."""
    @wrap(action, 'do_until_success_or_timeout')
    def wait(original: Function, what: Any, timeout: int, *args: Any, **kwargs: Any) -> None:
        end = time.monotonic() + timeout
        ours.log_in(timeout)
        original(what, max(1, end - time.monotonic()), *args, **kwargs)


def native_feature(task: Any, connection: Any) -> str | None:
    """Returns the feature for which a task needs Ansible's own connection plugin, if any."""
    if action_of(task) == 'synchronize':
        return 'synchronize'
    if connection.become and connection.become.name.split('.')[-1] not in ('sudo', 'su', 'doas'):
        return f'the become method {connection.become.name}'
    return None


def install(setup: Setup) -> None:
    current = SimpleNamespace(host=None, native_feature=None, connection=None, resets_native=False)
    # Ansible 2.22 would put the name of our plugin into each finished task, from which the login test reads the connection.
    TaskExecutor._update_task_connection = lambda *args, **kwargs: None

    @wrap(connection_loader, 'get_with_context')
    def load(original: Function, name: str, *args: Any, **kwargs: Any) -> Any:
        if current.native_feature:
            loaded = original('ssh' if name == 'openssh' else name, *args, **kwargs)
            if loaded.object is None:
                raise AnsibleError(f'{current.native_feature} does not work with the connection {name}; set ansible_connection=ssh')
            return loaded
        is_local = name.split('.')[-1] == 'local'
        # On a Mac, Ansible's own connection runs all local tasks.
        is_ours = setup['isLinux'] and current.host in setup['localHosts'] if is_local else is_supported(name, setup)
        if not is_ours or kwargs.get('class_only'):
            return original(name, *args, **kwargs)
        loaded = original('ts_play', *args, **kwargs)
        loaded.object.attach(current.host, name, is_local)
        if current.resets_native and loaded.object.is_ssh:
            loaded.object.reset()
            with replaced(current, 'native_feature', SWITCH):
                return connection_loader.get_with_context(name, *args, **kwargs)
        return loaded

    @wrap(StrategyBase, '_execute_meta')
    def execute_meta(original: Function, self: Any, task: Any, play_context: Any, iterator: Any, target_host: Any) -> Any:
        current.host = target_host.name
        is_reset = task.args.get('_raw_params') == 'reset_connection'
        variables = self._variable_manager.get_vars(play=iterator._play, host=target_host, task=task) if is_reset else {}
        with replaced(current, 'resets_native', is_switched_on(variables, Templar(loader=self._loader, variables=variables), SWITCH)):
            return original(self, task, play_context, iterator, target_host)

    @wrap(action_loader, 'get')
    def get_action(original: Function, *args: Any, **kwargs: Any) -> Any:
        action = original(*args, **kwargs)
        if current.connection and hasattr(action, 'do_until_success_or_timeout') and action_of(kwargs['task']) == 'wait_for_connection':
            wait_for_login(action, current.connection)
        return action

    @wrap(TaskExecutor, '_get_connection')
    def get_connection(original: Function, self: Any, variables: Any, templar: Any, *args: Any, **kwargs: Any) -> Any:
        task = self._task
        current.host = task.delegate_to or self._host.name
        connection = original(self, variables, templar, *args, **kwargs)
        current.connection = connection if hasattr(connection, 'login_vars') else None
        if not current.connection:
            return connection
        if action_of(task) in ('reboot', 'wait_for_connection'):
            require(type='restart', host=self._host.name, target=current.host)
        feature = native_feature(task, connection) or (SWITCH if connection.is_ssh and is_switched_on(variables, templar, SWITCH) else None)
        # The logins of a typed playbook may have settings that Ansible's own connection does not know.
        can_prompt = not feature and connection.become and connection.has_native_ssh and setup['isWholeRun']
        if can_prompt and needs_password_prompt(connection.become, task, variables, templar, setup.get('becomePassword')):
            feature = 'a custom become command with a password'
        connection.login_vars = task_login(task, variables, templar, bool(connection.become) and not feature, setup)
        connection.basedir = self._loader.get_basedir()
        connection.action = action_of(task)
        if not feature:
            return connection
        with replaced(current, 'native_feature', feature):
            native = original(self, variables, templar, *args, **kwargs)
        if feature == SWITCH:
            add_lock_and_cache(native, connection)
        else:
            connection.lock_host()
        return native

    @wrap(TaskExecutor, '_get_become')
    def get_become(original: Function, self: Any, name: str) -> Any:
        # ts-play has doas without the collection that contains Ansible's plugin.
        return original(self, 'sudo' if name.split('.')[-1] == 'doas' and not current.native_feature else name)
