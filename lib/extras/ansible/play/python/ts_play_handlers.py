"""Tracks the notified handlers that have not run, and notifies those that a resumed run has left pending."""
from __future__ import annotations

import sys
from collections import defaultdict
from contextlib import suppress
from typing import Any

from ansible.errors import AnsibleError
from ansible.executor import play_iterator, task_queue_manager
from ansible.playbook.block import Block
from ansible.playbook.handler import Handler
from ansible.plugins.strategy import StrategyBase, display
from ansible.template import Templar
from ts_play_hooks import Function, Setup, action_of, wrap
from ts_play_logins import changed_logins
from ts_play_socket import require

LAST_FLUSH = {'name': 'run the handlers of the resumed run', 'meta': 'flush_handlers', 'tags': ['always']}


def listed(names: Any) -> list[str]:
    return [names] if isinstance(names, str) else names or []


def label(handler: Any) -> str:
    """The name in the journal. A handler without a name has a topic."""
    return str(handler.get_name() if handler.name or not handler.listen else listed(handler.listen)[0])


class Batch:
    """The hosts of a play that Ansible runs together: their pending handlers, and the tasks that have changed them."""

    def begin(self, queue: Any, play: Any) -> None:
        left = require(type='batch', pending={}, logins=[], allowed=[])['pending']
        self.resumed = defaultdict(set, {host.name: set(left.get(host.name, [])) for host in queue.get_inventory().get_hosts(play.hosts)})
        self.queue, self.play, self._are_due = queue, play, any(self.resumed.values())
        self.changes: list[tuple[str, Any]] = []
        self._labels: dict[str, str] = {}
        self._failed: dict[str, set[str]] = defaultdict(set)

    def iterate(self, play: Any, **options: Any) -> Any:
        if self._are_due:
            play.post_tasks = [*play.post_tasks, Block.load({'block': [LAST_FLUSH]}, play=play, loader=play.get_loader())]
        self.play, self._iterator = play, play_iterator.PlayIterator(play=play, **options)
        return self._iterator

    def loaded(self) -> list[Any]:
        return [each for block in self.play.handlers for each in block.block if isinstance(each, Handler)]

    def handlers(self) -> list[Any]:
        """Of handlers with one name, the last one counts."""
        handlers = self.loaded()
        for each in (each for each in handlers if self._are_due and '{' in (each.name or '')):
            with suppress(AnsibleError):
                each.name = Templar(each._loader, variables=self.play._variable_manager.get_vars(self.play, task=each)).template(each.name)
        last = {each.get_name() if each.name else each._uuid: each for each in handlers}
        # include_role loads a role's handlers again. The new copy takes over what `notify` has given the earlier one.
        for each in (each for each in handlers if each._uuid in self._labels and each.name and each is not last[each.get_name()]):
            while each.notified_hosts:
                last[each.get_name()].notify_host(each.notified_hosts.pop())
        return list(last.values())

    def find(self, names: Any) -> list[Any]:
        handlers = self.handlers() if names else []
        named = {key: each for each in handlers for key in (each.name, each.get_name(include_role_fqcn=False), each.get_name())}
        return [each for each in handlers for name in listed(names) if each is named.get(name) or name in listed(each.listen)]

    def notify(self, host: Any, handlers: list[Any]) -> None:
        for each in handlers if self._are_due else []:
            if self._labels.setdefault(each._uuid, label(each)) in self.resumed[host.name]:
                each.notify_host(host)

    def after(self, host: Any, task: Any, status: str, is_changed: Any) -> list[str]:
        """Takes the result of a task, and returns its host's pending handlers. Ansible forgets those of a failed task."""
        failed, resumed, root, parent = self._failed[host.name], self.resumed[host.name], task, task
        while isinstance(parent, Handler):
            root, parent = root if getattr(parent, 'statically_loaded', False) else parent, parent.get_first_parent_include()
        # The name of a handler is rendered for one host when it runs.
        original = (each for each in self.handlers() if each._uuid == root._uuid) if isinstance(root, Handler) else None
        own = set() if original is None else {self._labels.get(root._uuid) or label(next(original, root))}
        if status in ('failed', 'rescued', 'unreachable'):
            failed.update(own, map(label, self.find(is_changed and task.notify)))
        else:
            if status == 'skipped' and own & resumed:
                display.warning(f'the pending handler "{label(root)}" was skipped on {host.name}; if it is still needed, run it by hand')
            for names in self.resumed.values() if task.run_once else [resumed]:
                names -= own
            self.notify(host, self.find(task.notify))
        # Since 2.15, Ansible keeps notifications as names until it runs the handlers.
        saved = self.find(getattr(self._iterator.get_state_for_host(host.name), 'handler_notifications', []))
        notified = {label(each) for each in self.loaded() if (each in saved or each.is_host_notified(host)) and each._uuid != task._uuid}
        return sorted(notified | failed | resumed | (own if root is not task or action_of(task) == 'include_tasks' else set()))


batch = Batch()


def install(setup: Setup) -> None:
    task_queue_manager.PlayIterator = batch.iterate

    @wrap(task_queue_manager.TaskQueueManager, 'run')
    def run(original: Function, queue: Any, play: Any) -> Any:
        batch.begin(queue, play)
        try:
            return original(queue, play)
        finally:
            hosts = batch.resumed if sys.exc_info()[0] in (None, task_queue_manager.AnsibleEndPlay) else {}
            pending = {host: sorted(hosts[host]) for host in hosts.keys() - queue._failed_hosts.keys() - queue._unreachable_hosts.keys()}
            require(type='batch', pending=pending, **changed_logins(batch.changes, queue, batch.play, setup))

    @wrap(StrategyBase, '_execute_meta')
    def execute_meta(original: Function, self: Any, task: Any, play_context: Any, iterator: Any, target_host: Any) -> Any:
        batch.notify(target_host, batch.handlers() if task.name == LAST_FLUSH['name'] else [])
        batch.resumed[target_host.name] -= {label(task)} if isinstance(task, Handler) else set()
        return original(self, task, play_context, iterator, target_host)
