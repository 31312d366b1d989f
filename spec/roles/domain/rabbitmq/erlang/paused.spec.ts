import assert from 'node:assert/strict';
import { withStubs } from './stubbed.ts';

const WAITING = '[{rabbit_node_monitor, wait_for_cluster_recovery, 1, []}]';

/** What a paused broker does. The broker `peer` runs, and the link to the broker `other` is cut. */
function actions({ state = 'stopped', other = 'z', connected = 'peer', mnesia = 'no', stack = WAITING }) {
  const stubs = `({application, get_env}, _) -> pause_minority; ({erlang, whereis}, _) -> self(); ({rabbit_boot_state, get}, _) -> ${state};
({rabbit_mnesia, cluster_nodes}, _) -> [node(), peer, ${other}]; ({erlang, nodes}, _) -> [${connected}];
({rpc, call}, [Node, rabbit, is_running | _]) -> Node =:= peer; ({rpc, call}, [peer, rpc | _]) -> ${mnesia};
({erlang, processes}, _) -> [one]; ({erlang, process_info}, _) -> {current_stacktrace, ${stack}};
({rpc, call}, [_, rabbit, start | _]) -> put(done, get(done) ++ [start]);
({erlang, Call}, _) when Call =:= suspend_process; Call =:= resume_process; Call =:= exit -> put(done, get(done) ++ [Call])`;
  return withStubs(['paused:step'], stubs, 'put(done, []), Paused@step([]), get(done)');
}

describe('a broker that pause_minority has stopped @ci', () => {
  it('starts again if the other end of a cut link has stopped too', () =>
    assert.equal(actions({}), '[suspend_process,start,exit]'));

  const reasons = {
    'the other end has the first name': { other: 'a' },
    'the other end still runs': { mnesia: 'yes' },
    'the state of the other end is unknown': { mnesia: '{badrpc, timeout}' },
    'it is isolated': { connected: '' },
    'the link has returned, and RabbitMQ starts it': { connected: 'peer, z' },
  };
  for (const [reason, cluster] of Object.entries(reasons))
    it(`waits if ${reason}`, () => assert.equal(actions(cluster), '[]'));

  it('finishes its stop first', () =>
    assert.equal(actions({ stack: '[]' }), '[suspend_process,resume_process]'));

  it('ends a new mirror that blocks its stop, and no other queue', () => {
    const waiting = (caller: string) =>
      actions({
        state: 'stopping',
        stack: `[{rabbit_vhost_msg_store, vhost_store_pid, 2, []}, {${caller}, 1, []}]`,
      });
    assert.equal(waiting('rabbit_mirror_queue_slave, handle_go'), '[exit]');
    assert.equal(waiting('rabbit_amqqueue_process, init_it'), '[]');
  });
});
