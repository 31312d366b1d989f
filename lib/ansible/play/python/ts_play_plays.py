"""Lets ts-play decide when each play starts, and on which of its hosts."""
from ansible.executor.playbook_executor import PlaybookExecutor
from ansible.playbook import Playbook
from ansible.plugins.loader import add_all_plugin_dirs
from ts_play_hooks import wrap
from ts_play_memory import Memory
from ts_play_outline import outline
from ts_play_roles import load_roles
from ts_play_socket import WORKSPACE, require


class Schedule(list):
    """The plays for Ansible's executor. The iterator waits for ts-play before each play."""

    def __init__(self, executor, setup):
        super().__init__()
        self._setup = setup
        self._queue = executor._tqm
        self._variables = executor._variable_manager
        self._memory = None
        self._play = None
        self._outline = []
        self._is_complete = False
        self.hosts = []

    def load(self, original, path, variable_manager, loader):
        roles = self._setup.get('roles')
        playbook = load_roles(roles, variable_manager, loader) if roles else original(path, variable_manager, loader)
        plays = playbook.get_plays()
        for play in plays:
            # Mitogen would open its own connections.
            play.strategy = play.strategy.split('mitogen_')[-1] if 'mitogen_' in play.strategy else play.strategy
        if not roles:
            self._outline = outline(plays, playbook._basedir, loader, self._setup['localHosts'])
        self.extend(plays)
        return playbook

    def __iter__(self):
        order = require(type='pause', plays=self._outline)
        self._memory = Memory(self._variables, order['memory'])
        self._queue._unreachable_hosts.update(dict.fromkeys(order['removed'], True))
        while True:
            self._play = self[order['play']]
            self._memory.restore_completed_roles(self._play, order['continuing'])
            self._queue._start_at_done = not order['hasStartTask']
            yield self._play
            if order['play'] == len(self) - 1:
                break
            order = require(type='pause', failed=self._failed())
        self._is_complete = True

    def end(self):
        memory = self._memory.changes(self._play, self.hosts)
        require(type='end', failed=self._failed(), isAborted=not self._is_complete, memory=memory)

    def _failed(self):
        return [*self._queue._failed_hosts, *self._queue._unreachable_hosts]


def install(setup):
    @wrap(PlaybookExecutor, 'run')
    def run(original, executor):
        add_all_plugin_dirs(WORKSPACE)
        schedule = Schedule(executor, setup)
        wrap(Playbook, 'load')(schedule.load)

        @wrap(executor._tqm, 'send_callback')
        def send_callback(send, name, *args, **kwargs):
            send(name, *args, **kwargs)
            if name == 'v2_playbook_on_start':
                # The next caller is the executor. Callbacks must get the ordinary list.
                playbook = args[0]
                playbook.get_plays = lambda: delattr(playbook, 'get_plays') or schedule

        @wrap(executor, '_get_serialized_batches')
        def get_batches(get, play):
            batches = get(play)
            names = [host.name for batch in batches for host in batch]
            excluded = set(require(type='hosts', hosts=names)['excluded'])
            schedule.hosts = [name for name in names if name not in excluded]
            return list(filter(None, ([host for host in batch if host.name not in excluded] for batch in batches)))

        code = original(executor)
        schedule.end()
        return code
