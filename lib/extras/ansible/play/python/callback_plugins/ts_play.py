"""Tells ts-play about tasks and their results."""
import json
import os
from contextlib import nullcontext

from ansible.executor import task_result
from ansible.plugins.callback import CallbackBase
from ts_play_handlers import batch
from ts_play_hooks import HAS_MASKING, action_of, part, replaced
from ts_play_outline import locate
from ts_play_socket import ask, to_json


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = 'aggregate'
    CALLBACK_NAME = 'ts_play'

    def __init__(self, *args, **kwargs):
        super().__init__(*args, **kwargs)
        self._names = {}
        self._rescued = {}
        self._delegates = {}

    def v2_playbook_on_task_start(self, task, is_conditional):
        # Only now are the templates in its name evaluated.
        self._names[task._uuid] = task.name

    def v2_playbook_on_handler_task_start(self, task):
        self._names[task._uuid] = task.name

    def v2_runner_on_start(self, host, task):
        ask(type='task', **self._describe(host, task))

    def v2_runner_on_ok(self, result):
        self._result('ok', result)

    def v2_runner_item_on_ok(self, result):
        if part(result, 'task').delegate_to and part(result, 'result').get('changed'):
            self._delegates.setdefault(part(result, 'host').name, []).append(part(result, 'task').delegate_to)

    def v2_runner_on_skipped(self, result):
        # Ansible counts no task of `meta`, and tells of one only if it is skipped.
        if part(result, 'task').action.split('.')[-1] != 'meta':
            self._result('skipped', result)

    def v2_runner_on_failed(self, result, ignore_errors=False):
        host = part(result, 'host').name
        before, self._rescued[host] = self._rescued.get(host, 0), batch.queue._stats.rescued.get(host, 0)
        self._result('ignored' if ignore_errors else 'rescued' if self._rescued[host] > before else 'failed', result)

    def v2_runner_on_unreachable(self, result):
        is_lost = part(result, 'host').name in batch.queue._unreachable_hosts
        self._result('unreachable' if is_lost else 'ignored', result)

    def _result(self, status, result):
        # Since 2.22, Ansible would also mask keys such as `ansible_loop_var`. ts-play masks what it shows.
        with replaced(task_result._secrets_object, 'mask_object', lambda data, **_: data) if HAS_MASKING else nullcontext():
            host, task, data = part(result, 'host'), part(result, 'task'), part(result, 'result')
        # A handler may not report its change.
        is_changed = data.get('changed') or (status, type(task).__name__) == ('ok', 'Handler')
        # The task of a loop's item has the connection of ts-play, so only its delegate counts.
        targets = self._delegates.pop(host.name, [task.delegate_to or host.name] if is_changed else [])
        batch.changes.extend((name, task) for name in targets)
        self._handle_warnings(data)
        # The result of `debug` has the name of the printed variable as a key.
        if action_of(task) != 'debug' or status != 'ok':
            data = {key: value for key, value in data.items() if key not in ('ansible_facts', 'invocation', 'exception')}
        # The play of ansibleRole has a path, but no file.
        file, _, line = (task.get_path() or '').rpartition(':')
        answer = ask(
            type='result',
            status=status,
            # JSON has no NaN.
            result=json.loads(to_json(data), parse_constant=str),
            action=task.action.split('.')[-1],
            place=dict(file=file, line=int(line)) if line.isdigit() and os.path.isfile(file) else None,
            isReal=task.check_mode is False,
            pendingHandlers=batch.after(host, task, status, data.get('changed')),
            **self._describe(host, task)
        )
        if 'maxFailPercentage' in answer:
            batch.play.max_fail_percentage = answer['maxFailPercentage']

    def _describe(self, host, task):
        role, title = locate(task, batch.play, self._names.get(task._uuid))
        return dict(
            host=host.name,
            id=task._uuid,
            role=role,
            title=title,
            tags=[str(tag) for tag in task.tags],
            isHandler=type(task).__name__.startswith('Handler'),
        )
