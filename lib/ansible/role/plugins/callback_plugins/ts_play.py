"""Tells ts-play about tasks and their results. It also gives the play what a playbook in a temporary folder can't say."""
import json
import os
import shutil
import signal
import sys

from ansible import template
from ansible.plugins.callback import CallbackBase

sys.path.append(os.environ['TS_PLAY_ROLE_FOLDER'])
from ts_play_socket import ask, to_json


def tell(**message):
    try:
        return ask(**message)
    except OSError:
        # Nothing may go on when ts-play was killed.
        shutil.rmtree(os.environ['TS_PLAY_ROLE_FOLDER'], ignore_errors=True)
        os.killpg(0, signal.SIGKILL)


def part(result, name):
    """These attributes are public since 2.19."""
    return getattr(result, name if hasattr(result, name) else '_' + name)


def queue_manager():
    """The caller of all callbacks. Only it knows which failures are rescued, and which hosts others have failed."""
    frame = sys._getframe()
    while not hasattr(frame.f_locals.get('self'), '_failed_hosts'):
        frame = frame.f_back
    return frame.f_locals['self']


def literal(value):
    if hasattr(template, 'trust_as_template'):
        return value
    from ansible.utils.unsafe_proxy import wrap_var
    return wrap_var(value)


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = 'stdout'
    CALLBACK_NAME = 'ts_play'

    def __init__(self, *args, **kwargs):
        super().__init__(*args, **kwargs)
        self._names = {}
        self._rescued = {}
        self._roles = []
        self._start = None
        self._variables = None

    def v2_playbook_on_start(self, playbook):
        self._start = tell(type='start')
        playbook._basedir = self._start['folder']
        if not hasattr(template, 'trust_as_template'):
            from ts_play_vars import resolve_secrets_in_vars
            resolve_secrets_in_vars()

    def v2_playbook_on_play_start(self, play):
        start = self._start
        self._roles = [role._uuid for role in play.get_roles()[:start['roles']]]
        self._variables = play.get_variable_manager()
        # The play has the hosts of all batches, as with `serial`.
        inventory = self._variables._inventory
        for name in start['implicit']:
            for group in ('ungrouped', 'all'):
                inventory.groups[group].remove_host(inventory.get_host(name))
            inventory._inventory._groups_dict_cache = {}
        inventory.restrict_to_hosts([inventory.get_host(name) for name in start['hosts']])
        play._removed_hosts.extend(start['failed'])
        for host, text in start['memories']:
            facts, others = literal(json.loads(text))
            if facts:
                self._variables.set_host_facts(host, facts)
            if others:
                self._variables.set_nonpersistent_facts(host, others)
        tell(type='ready')

    def v2_playbook_on_task_start(self, task, is_conditional):
        # Only now are the templates in its name evaluated.
        self._names[task._uuid] = task.name

    def v2_playbook_on_handler_task_start(self, task):
        self._names[task._uuid] = task.name

    def v2_runner_on_start(self, host, task):
        tell(type='task', **self._describe(host, task))

    def v2_runner_on_ok(self, result):
        self._result('ok', result)

    def v2_runner_on_skipped(self, result):
        # Ansible counts no task of `meta`, and tells of one only if it is skipped.
        if part(result, 'task').action.split('.')[-1] != 'meta':
            self._result('skipped', result)

    def v2_runner_on_failed(self, result, ignore_errors=False):
        host = part(result, 'host').name
        before, self._rescued[host] = self._rescued.get(host, 0), queue_manager()._stats.rescued.get(host, 0)
        self._result('ignored' if ignore_errors else 'rescued' if self._rescued[host] > before else 'failed', result)

    def v2_runner_on_unreachable(self, result):
        is_lost = part(result, 'host').name in queue_manager()._unreachable_hosts
        self._result('unreachable' if is_lost else 'ignored', result)

    def v2_playbook_on_stats(self, stats):
        memories = [[host, self._memory(host)] for host in self._start['hosts']]
        tell(type='end', failed=list(queue_manager()._failed_hosts), memories=memories)

    def _memory(self, host):
        """The facts of a host, and what `set_fact` and `register` have set."""
        try:
            facts = self._variables._fact_cache.get(host)
        except KeyError:
            facts = None
        return to_json([facts, self._variables._nonpersistent_fact_cache.get(host)])

    def _result(self, status, result):
        task, data = part(result, 'task'), part(result, 'result')
        self._handle_warnings(data)
        data = {key: value for key, value in data.items() if key not in ('ansible_facts', 'invocation', 'exception')}
        tell(
            type='result',
            status=status,
            # JSON has no NaN.
            result=json.loads(to_json(data), parse_constant=str),
            action=task.action.split('.')[-1],
            isReal=task.check_mode is False,
            notifies=task.notify or [],
            **self._describe(part(result, 'host'), task)
        )

    def _describe(self, host, task):
        chain, parent = [], task
        while parent is not None:
            chain = [*(parent.get_dep_chain() or []), parent._role, *chain]
            parent = parent._parent
        top = next((role for role in chain if role is not None and role._uuid in self._roles), None)
        title = self._names.get(task._uuid) or task.name or task.action
        if task._role is not None and (top is None or task._role._uuid != top._uuid):
            title = '%s : %s' % (task._role.get_name(), title)
        return dict(
            host=host.name,
            id=task._uuid,
            role=top and self._roles.index(top._uuid),
            title=title,
            tags=[str(tag) for tag in task.tags],
            isHandler=type(task).__name__.startswith('Handler'),
        )
