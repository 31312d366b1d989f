"""Replaces the connection plugin that a task selects, so that the user's connection variables keep their values."""
from ansible import context
from ansible.errors import AnsibleError
from ansible.executor.task_executor import TaskExecutor
from ansible.plugins.loader import connection_loader
from ansible.plugins.strategy import StrategyBase
from ts_play_hooks import action_of, wrap
from ts_play_outline import task_problem


def login_vars(task, variables, templar, names):
    """The connection variables of a task. Its keywords apply where no variable is set."""
    found = {name: templar.template(variables[name]) for name in names if variables.get(name) is not None}
    keywords = {
        'ansible_connection': task.connection not in ('ssh', 'smart') and task.connection,
        'ansible_user': 'ansible_ssh_user' not in found and task.remote_user,
        'ansible_port': 'ansible_ssh_port' not in found and task.port,
        'ansible_become_method': task.become_method != context.CLIARGS['become_method'] and task.become_method,
    }
    return {**{name: value for name, value in keywords.items() if value and name in names}, **found}


def install(setup):
    current = {'host': None}
    local_hosts = set(setup['localHosts'])

    @wrap(connection_loader, 'get_with_context')
    def load(original, name, *args, **kwargs):
        is_local = name.split('.')[-1] == 'local'
        is_ours = current['host'] in local_hosts if is_local else name.replace('.legacy.', '.builtin.') in setup['connections']
        if not is_ours or kwargs.get('class_only'):
            return original(name, *args, **kwargs)
        loaded = original('ts_play', *args, **kwargs)
        loaded.object.attach(current['host'], name, is_local)
        return loaded

    @wrap(StrategyBase, '_execute_meta')
    def execute_meta(original, self, task, play_context, iterator, target_host):
        current['host'] = target_host.name
        return original(self, task, play_context, iterator, target_host)

    @wrap(TaskExecutor, '_get_connection')
    def get_connection(original, self, variables, templar, *args, **kwargs):
        current['host'] = self._task.delegate_to or self._host.name
        connection = original(self, variables, templar, *args, **kwargs)
        is_ours = hasattr(connection, 'login_vars')
        problem = 'roles' not in setup and task_problem(self._task, is_ours and connection.transport != 'local')
        if problem:
            raise AnsibleError('%s; %s' % problem)
        if is_ours:
            names = setup['loginVars'] + (setup['becomeVars'] if connection.become else [])
            connection.login_vars = login_vars(self._task, variables, templar, names)
            connection.basedir = self._loader.get_basedir()
            connection.is_raw = action_of(self._task) == 'raw'
        return connection

    @wrap(TaskExecutor, '_get_become')
    def get_become(original, self, name):
        # ts-play has doas without the collection that contains Ansible's plugin.
        return original(self, 'sudo' if name.split('.')[-1] == 'doas' else name)
