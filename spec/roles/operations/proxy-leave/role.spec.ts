import assert from 'node:assert/strict';
import type { GateContext, NoVars, RoleHost } from '../../../../lib/index.ts';
import { Handoffs, handoffContext } from '../../../../lib/run/prepare/steps/handoffs.ts';
import { hasWorkingServer } from '../../../../roles/domain/haproxy/facts/servers.ts';
import { anotherProxyIsReady, proxyLeave } from '../../../../roles/operations/proxy-leave/index.ts';
import { context, known } from '../../domain/rabbitmq/nodes.ts';

/** HAProxy's answer about its servers, with one that works. */
const UP =
  '1\n# be_id be_name srv_id srv_name srv_addr srv_op_state srv_admin_state srv_uweight\n3 rabbitmq 1 a 192.0.2.11 2 0 1';
const { steps } = proxyLeave({ host: 'p1' });
const hosts: readonly RoleHost<NoVars>[] = [{ ...known('p2', '192.0.2.12'), vars: {} }];

/** The tasks of a step if only these hosts can be reached. */
async function step(index: number, reachable: readonly string[]) {
  const asked = context(hosts, {}, { check: true });
  const query = async <T>(of: readonly { readonly name: string }[], question: { parse(reply: never): T }) =>
    new Map(
      of
        .filter(({ name }) => reachable.includes(name))
        .map(({ name }) => [name, question.parse({} as never)]),
    );
  const layout = await steps[index]?.({
    ...asked.context,
    query: query as typeof asked.context.query,
  });
  assert.ok(layout && hosts[0]);
  const tasks = layout(hosts[0]).map(({ title, options }) => ({ title, on: options.on, once: options.once }));
  return { tasks, warnings: asked.warnings };
}

describe('the operation proxy-leave', () => {
  it('stops Keepalived and then HAProxy on the leaving proxy', async () => {
    const on = { on: 'p1', once: true };
    assert.deepEqual((await step(0, ['p1'])).tasks, [{ title: 'service keepalived stopped', ...on }]);
    assert.deepEqual((await step(1, ['p1'])).tasks, [{ title: 'service haproxy stopped', ...on }]);
  });

  it('warns that the last proxy has no standby', async () => {
    assert.match((await step(0, ['p1'])).warnings.join(), /p2 is the only proxy and has no standby/);
  });

  it('skips a host that can’t be reached', async () => {
    const { tasks, warnings } = await step(0, []);
    assert.deepEqual(tasks, []);
    assert.match(warnings.join(), /p1 can't be reached/);
  });

  it('starts only if another proxy is ready', async () => {
    const contextWith = (answers: Readonly<Record<string, string>>, servers = UP): GateContext => ({
      moment: 'before',
      roles: [],
      ...handoffContext(new Handoffs()),
      next: [],
      check: false,
      playHosts: [known('p2', '192.0.2.12'), known('p3', '192.0.2.13')],
      group: () => [],
      async query(of, question) {
        return new Map(
          of.flatMap(({ name }) => {
            const stdout = question.name === hasWorkingServer.name ? servers : answers[name];
            return stdout === undefined
              ? []
              : [[name, question.parse({ code: 0, stdout, stderr: '' })] as const];
          }),
        );
      },
    });
    assert.deepEqual(
      await anotherProxyIsReady.check(contextWith({ p2: '', p3: 'HAProxy does not answer' })),
      [],
    );
    assert.deepEqual(await anotherProxyIsReady.check(contextWith({ p2: 'keepalived does not run' })), [
      'p2: keepalived does not run',
      "p3: it can't be reached",
    ]);
    for (const servers of [UP.replace(' 2 0 ', ' 0 0 '), UP.replace(' 2 0 ', ' 2 8 ')])
      assert.deepEqual(await anotherProxyIsReady.check(contextWith({ p2: '' }, servers)), [
        'p2: no broker behind its HAProxy works',
        "p3: it can't be reached",
      ]);
  });
});
