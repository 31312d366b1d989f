import assert from 'node:assert/strict';
import type { GateContext, StepContext } from '../../../../../lib/index.ts';
import { notTheLastServer } from '../../../../../roles/domain/rolling/brokers/last-server.ts';
import { context, known } from '../../rabbitmq/nodes.ts';

describe('the gate that keeps the last broker of a proxy', () => {
  const HEAD = '# be_name srv_name srv_op_state srv_admin_state';
  const gate = () => notTheLastServer('a', 'proxies');

  /** Each server is `BACKEND NAME UP STATE`. The broker is a proxy, too. */
  function reasons(own: readonly string[], others: readonly string[]) {
    const stdout = [HEAD, ...others, ...own, 'servers of the broker', HEAD, ...own].join('\n');
    const query: StepContext<unknown>['query'] = async (asked, fact) =>
      new Map(asked.map(({ name }) => [name, fact.parse({ code: 0, stdout, stderr: '' })]));
    const hosts = ['a', 'p'].map((name) => ({ ...known(name, name), vars: {} }));
    const given: GateContext = {
      ...context(hosts, {}, { query }).context,
      moment: 'preflight',
      roles: [],
      next: [],
    };
    return gate().check(given);
  }

  it('is checked before the first change', () => assert.deepEqual(gate().at, ['preflight']));

  for (const [title, own, others, backend] of [
    ['a broker with a substitute', ['x a 2 0'], ['x b 0 0', 'x c 2 0'], undefined],
    ['a drained broker', ['x a 2 8'], ['x b 0 0'], undefined],
    ['a broker with two names and no other server', ['x a 2 0', 'x alias 0 0'], [], undefined],
    ['a broker whose substitute is in another backend', ['x a 2 0'], ['x b 2 8', 'y b 2 0'], 'x'],
    ['a broker that only the second backend needs', ['x a 2 0', 'y a 2 0'], ['x b 2 0', 'y b 0 0'], 'y'],
    [
      'a broker whose name in one backend is another’s in the next',
      ['x one 2 0', 'y two 0 0'],
      ['x two 0 0'],
      'x',
    ],
  ] as const)
    it(`${backend ? 'keeps' : 'lets go'} ${title}`, async () => {
      const found = await reasons(own, others);
      if (backend)
        assert.match(
          found.join('\n'),
          new RegExp(`^HAProxy of p: a is the last .* in ${backend}: .*\nto see why`),
        );
      else assert.deepEqual(found, []);
    });
});
