import assert from 'node:assert/strict';
import { withStubs } from './stubbed.ts';

const status = (rejected: string, unsettled = '', settled = '') =>
  `{status, pid, module, [running, [{header, ""}, {data, [{"State", #{pendings => #{1 => #{rejected => [${rejected}], unsettled => [${unsettled}], settled => [${settled}]}}}}]}]]}`;

/** What the job does in a cluster with the broker `peer`, the queue `retry` and one dead-letter worker. */
function actions({
  before = '[]',
  age = 0,
  rounds = 1,
  connected = '',
  leader = 'node()',
  worker = status('work'),
  isAffected = true,
  supervisor = 'self()',
}) {
  const stubs = `({erlang, whereis}, _) -> ${supervisor};
({erlang, function_exported}, _) -> ${isAffected}; ({rabbit_mnesia, cluster_nodes}, _) -> [node(), peer];
({erlang, nodes}, _) -> [${connected}]; ({rabbit_amqqueue, list}, _) -> [retry]; ({amqqueue, get_pid}, [Name]) -> {Name, ${leader}};
({supervisor, which_children}, _) -> [{undefined, worker, worker, []}]; ({sys, get_status}, _) -> ${worker};
({supervisor, Call}, _) -> put(done, get(done) ++ [Call]);
({ra, cast_aux_command}, [{retry, Node}, {dlx, setup}]) when Node =:= node() -> put(done, get(done) ++ [setup])`;
  const body = `put(done, []),
lists:foldl(fun(_, State) -> Dead_letter_workers@step(State) end, {${before}, [], ${age}}, lists:seq(1, ${rounds})), get(done)`;
  return withStubs(['dead_letter_workers:step'], stubs, body);
}

describe('a dead-letter worker @ci', () => {
  const restarts = {
    'its messages are rejected after the loss of a broker': {},
    'it does not answer after the loss of a broker': { worker: 'exit(timeout)' },
    'a queue of the lost broker has a new leader': { before: '[peer, retry]' },
    'no target has its messages soon after a broker has returned': { age: 99, connected: 'peer', rounds: 4 },
    'no target has its messages soon after the loss, on any version': { age: 2, isAffected: false },
  };
  for (const [reason, cluster] of Object.entries(restarts))
    it(`is restarted if ${reason}`, () => assert.equal(actions(cluster), '[terminate_child,setup]'));

  const others = {
    'it only waits for confirms': { worker: status('') },
    'the broker has returned': { before: '[peer]', connected: 'peer' },
    'nothing has changed since the last round': { before: '[peer, retry]', leader: 'peer' },
    'its RabbitMQ version finds the new leader by itself': { isAffected: false },
    'a slow target has its messages': { age: 2, isAffected: false, worker: status('work', 'slow') },
    'one target has confirmed': { age: 2, isAffected: false, worker: status('work', '', 'audit') },
    'no broker has left for a minute': { age: 62, isAffected: false },
  };
  for (const [reason, cluster] of Object.entries(others))
    it(`keeps running if ${reason}`, () => assert.equal(actions(cluster), '[]'));

  it('is started again with its supervisor if that has ended', () =>
    assert.equal(actions({ connected: 'peer', supervisor: 'undefined' }), '[restart_child,setup]'));
});
