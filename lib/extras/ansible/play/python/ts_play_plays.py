"""Lets ts-play decide when each play starts, and on which of its hosts."""
from __future__ import annotations

from typing import Any, Iterator, List

from ansible import context
from ansible.executor import playbook_executor
from ansible.playbook import Playbook
from ansible.plugins.loader import add_all_plugin_dirs
from ansible.utils.collection_loader import AnsibleCollectionConfig
from ts_play_hooks import Function, Setup, replaced, wrap
from ts_play_logins import host_logins
from ts_play_memory import Memory
from ts_play_outline import outline
from ts_play_roles import load_roles
from ts_play_socket import WORKSPACE, require


def locate_playbook(name: str) -> tuple[str, str | None]:
    """Returns the path and the collection of a playbook on the command line."""
    resource = playbook_executor._get_collection_playbook_path(name)
    return (resource[1], resource[2]) if resource else (name, playbook_executor._get_collection_name_from_path(name))


class Schedule:
    """The plays of all playbooks on the command line."""

    def __init__(self, queue: Any, setup: Setup) -> None:
        self._setup = setup
        self._queue = queue
        self._memory: Memory | None = None
        self._playbooks: list[Any] = []
        self._plays: list[Any] = []
        self._play: Any = None
        self._outline: dict[str, Any] = {'plays': []}
        self._next = 0
        self.hosts: list[str] = []

    def load(self, original: Function, path: str, variable_manager: Any, loader: Any) -> Any:
        """The first call loads all playbooks, so that an error in any of them precedes the first change."""
        if 'roles' in self._setup:
            self._add(load_roles(self._setup['roles'], variable_manager, loader))
        elif not self._plays:
            first = path, AnsibleCollectionConfig.default_collection
            for file, collection in [first, *map(locate_playbook, context.CLIARGS['args'][1:])]:
                with replaced(AnsibleCollectionConfig, 'default_collection', collection):
                    playbook = original(file, variable_manager, loader)
                    self._add(playbook)
                    self._outline['plays'] += outline(playbook.get_plays(), playbook._basedir, loader)
            if self._setup['readsInventory']:
                self._describe_inventory(variable_manager, loader)
        return self._playbooks.pop(0)

    def _describe_inventory(self, variables: Any, loader: Any) -> None:
        names = {name for play in self._outline['plays'] for name in play['hosts']}
        hosts = [host for name, host in self._queue.get_inventory().hosts.items() if name in names]
        loader.set_basedir(self._playbooks[0]._basedir)
        self._outline.update(logins=host_logins(hosts, variables, loader, self._setup), unparsed=self._setup['unparsed'])

    def _add(self, playbook: Any) -> None:
        self._playbooks.append(playbook)
        for play in playbook.get_plays():
            # Mitogen would open its own connections.
            play.strategy = play.strategy.split('mitogen_')[-1] if 'mitogen_' in play.strategy else play.strategy
            self._plays.append(play)

    def take(self, count: int) -> Iterator[Any]:
        """Yields the plays of the next playbook, and waits for ts-play before each play."""
        end = self._next + count
        while self._next < end:
            order = require(type='pause', failed=self._failed(), **(self._outline if self._play is None else {}))
            self._play = self._plays[order['play']]
            if not self._setup['isWholeRun']:
                self._continue_run(order)
            yield self._play
            self._next = order['play'] + 1

    def _continue_run(self, order: dict[str, Any]) -> None:
        """Applies the results of the typed plays and the other Ansible processes of the run."""
        if self._memory is None:
            self._memory = Memory(self._queue.get_variable_manager(), self._queue.get_inventory(), order['memory'])
            self._queue._unreachable_hosts.update(dict.fromkeys(order['removed'], True))
        self._memory.restore_completed_roles(self._play, order['continuing'])
        self._queue._start_at_done = not order['hasStartTask']

    def end(self, code: int) -> None:
        require(
            type='end',
            code=int(code),
            stats={host: self._queue._stats.summarize(host) for host in self._queue._stats.processed},
            failed=self._failed(),
            isAborted=self._next < len(self._plays),
            memory=self._memory.changes(self._play, self.hosts) if self._memory else [],
        )

    def _failed(self) -> list[str]:
        return [*self._queue._failed_hosts, *self._queue._unreachable_hosts]


class ScheduledPlays(List[Any]):
    """Replaces the plays of a playbook for the next caller, which is the executor. Callbacks must get the ordinary list."""

    def __init__(self, playbook: Any, schedule: Schedule) -> None:
        super().__init__(playbook.get_plays())
        self._playbook = playbook
        self._schedule = schedule

    def __iter__(self) -> Iterator[Any]:
        del self._playbook.get_plays
        return self._schedule.take(len(self))


def install(setup: Setup) -> None:
    @wrap(playbook_executor.PlaybookExecutor, 'run')
    def run(original: Function, executor: Any) -> Any:
        add_all_plugin_dirs(WORKSPACE)
        # Options such as --list-tasks run no play.
        if executor._tqm is None:
            return original(executor)
        schedule = Schedule(executor._tqm, setup)
        wrap(Playbook, 'load')(schedule.load)

        @wrap(executor._tqm, 'send_callback')
        def send_callback(send: Function, name: str, *args: Any, **kwargs: Any) -> None:
            send(name, *args, **kwargs)
            if name == 'v2_playbook_on_start':
                plays = ScheduledPlays(args[0], schedule)
                args[0].get_plays = lambda: plays

        @wrap(executor, '_get_serialized_batches')
        def get_batches(get: Function, play: Any) -> list[list[Any]]:
            batches = get(play)
            names = [host.name for batch in batches for host in batch]
            excluded = set(require(type='hosts', hosts=names)['excluded'])
            schedule.hosts = [name for name in names if name not in excluded]
            return list(filter(None, ([host for host in batch if host.name not in excluded] for batch in batches)))

        code = original(executor)
        schedule.end(code)
        return code
