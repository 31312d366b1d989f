"""Replaces the connection plugin that a task selects, so that the user's connection variables keep their values."""
from __future__ import annotations

from types import SimpleNamespace
from typing import Any

from ansible.errors import AnsibleError
from ansible.executor.task_executor import TaskExecutor
from ansible.plugins.loader import connection_loader
from ansible.plugins.strategy import StrategyBase
from ts_play_become import needs_password_prompt
from ts_play_hooks import Function, Setup, action_of, replaced, wrap
from ts_play_logins import is_supported, task_login
from ts_play_socket import require


def native_feature(task: Any, connection: Any) -> str | None:
    """Returns the feature for which a task needs Ansible's own connection plugin, if any."""
    if action_of(task) == 'synchronize':
        return 'synchronize'
    if connection.become and connection.become.name.split('.')[-1] not in ('sudo', 'su', 'doas'):
        return f'the become method {connection.become.name}'
    return None


def install(setup: Setup) -> None:
    current = SimpleNamespace(host=None, native_feature=None)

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
        return loaded

    @wrap(StrategyBase, '_execute_meta')
    def execute_meta(original: Function, self: Any, task: Any, play_context: Any, iterator: Any, target_host: Any) -> Any:
        current.host = target_host.name
        return original(self, task, play_context, iterator, target_host)

    @wrap(TaskExecutor, '_get_connection')
    def get_connection(original: Function, self: Any, variables: Any, templar: Any, *args: Any, **kwargs: Any) -> Any:
        task = self._task
        current.host = task.delegate_to or self._host.name
        connection = original(self, variables, templar, *args, **kwargs)
        if not hasattr(connection, 'login_vars'):
            return connection
        if action_of(task) in ('reboot', 'wait_for_connection'):
            require(type='restart', host=self._host.name, target=current.host)
        feature = native_feature(task, connection)
        # The logins of a typed playbook may have settings that Ansible's own connection does not know.
        can_prompt = not feature and connection.become and connection.has_native_ssh and setup['isWholeRun']
        if can_prompt and needs_password_prompt(connection.become, task, variables, templar, setup.get('becomePassword')):
            feature = 'a custom become command with a password'
        connection.login_vars = task_login(task, variables, templar, bool(connection.become) and not feature, setup)
        connection.basedir = self._loader.get_basedir()
        connection.is_raw = action_of(task) == 'raw'
        if not feature:
            return connection
        with replaced(current, 'native_feature', feature):
            native = original(self, variables, templar, *args, **kwargs)
        connection.lock_host()
        return native

    @wrap(TaskExecutor, '_get_become')
    def get_become(original: Function, self: Any, name: str) -> Any:
        # ts-play has doas without the collection that contains Ansible's plugin.
        return original(self, 'sudo' if name.split('.')[-1] == 'doas' and not current.native_feature else name)
