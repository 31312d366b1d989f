import assert from 'node:assert/strict';
import { withStubs } from './stubbed.ts';

/** Counts the restarts of one mirrored queue in some rounds. Of its mirrors, only `live` runs. */
function restarts({
  state = '{[], 0, []}',
  rounds = 2,
  isLeaderAlive = false,
  isVhostAlive = true,
  group = '',
  mirrors = '',
  synchronized = '',
  record = 'queue',
}) {
  const stubs = `({mnesia, system_info}, _) -> [b, a]; ({rabbit_amqqueue, list_local_mirrored_classic_names}, _) -> [name];
({rabbit_amqqueue, lookup}, _) -> {ok, ${record}}; ({erlang, is_process_alive}, [leader]) -> ${isLeaderAlive};
({rabbit_vhost_sup_sup, is_vhost_alive}, _) -> ${isVhostAlive}; ({rabbit_misc, is_process_alive}, [Pid]) -> Pid =:= live;
({amqqueue, get_pid}, _) -> leader; ({amqqueue, get_gm_pids}, _) -> [${group}];
({amqqueue, get_slave_pids}, _) -> [${mirrors}]; ({amqqueue, get_sync_slave_pids}, _) -> [${synchronized}];
({erlang, monitor}, [_, Pid]) -> Pid; ({erlang, exit}, [Pid, Reason]) -> self() ! {'DOWN', Pid, process, Pid, Reason};
({gen_server2, cast}, [_, init]) -> put(restarts, get(restarts) + 1);
({M, _}, _) when M =/= erlang, M =/= lists -> ok`;
  const body = `put(restarts, 0),
catch lists:foldl(fun(_, State) -> Stopped_leaders@step(State) end, ${state}, lists:seq(1, ${rounds})), get(restarts)`;
  return Number(withStubs(['stopped_leaders:step'], stubs, body));
}

describe('the leader of a mirrored queue @ci', () => {
  const stopped = {
    'it has stopped with its mirrors': {},
    'its mirrors have started after it stopped': { mirrors: 'live' },
    'its recorded mirrors are dead': { group: '{gm, leader}', mirrors: 'dead', synchronized: 'dead' },
    'it stops some rounds after a broker': { state: '{[a, b], 2, []}' },
  };
  for (const [reason, queue] of Object.entries(stopped))
    it(`is restarted if ${reason}`, () => assert.equal(restarts(queue), 1));

  const others = {
    'it runs': { isLeaderAlive: true },
    'it has only just stopped': { rounds: 1 },
    'its record is still changing': { record: 'make_ref()' },
    'a mirror in its group can take over': { group: '{gm, leader}', mirrors: 'live' },
    'a synchronized mirror is taking over': { mirrors: 'live', synchronized: 'live' },
    'its virtual host is starting': { isVhostAlive: false },
    'no broker has recently stopped or started': { state: '{[a, b], 1, []}', rounds: 3 },
  };
  for (const [reason, queue] of Object.entries(others))
    it(`is not restarted if ${reason}`, () => assert.equal(restarts(queue), 0));
});
