import assert from 'node:assert/strict';
import { variableOf } from '../../../../../roles/domain/rabbitmq/erlang/program.ts';
import { withStubs } from './stubbed.ts';

describe('a broker whose application is stopped @ci', () => {
  const stubs = (pause: string) =>
    `({rabbit, _}, []) -> false; ({erlang, whereis}, [rabbit_outside_app_process]) -> ${pause}; ({rabbit_nodes, list_members}, []) -> [a, b]; ({erlang, set_cookie}, _) -> true`;

  for (const [pause, state, cookie] of [
    ['self()', 'paused', 'accepted'],
    ['undefined', 'idle', 'waits'],
  ] as const)
    it(`is ${state} and ${cookie === 'waits' ? 'needs a' : 'needs no'} restart for a new cookie`, () => {
      const body = `{${variableOf('cluster:state')}(), ${variableOf('cookie:set')}(<<"c">>)}`;
      assert.equal(withStubs(['cluster:state', 'cookie:set'], stubs(pause), body), `{${state},${cookie}}`);
    });
});
