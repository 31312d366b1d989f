import assert from 'node:assert/strict';
import { action, type RoleHost, type StepContext, sh } from '../../../lib/index.ts';
import type { HaproxyVars } from '../../../roles/domain/settings/haproxy.ts';
import { onExisting } from '../../../roles/haproxy-build/steps.ts';
import { knownHost } from '../../known-host.ts';

describe('the update of existing proxies', () => {
  it('has no tasks for hosts without HAProxy', async () => {
    const hosts = ['a', 'b'].map((name) => ({ ...knownHost(name), vars: {} }) as RoleHost<HaproxyVars>);
    const seen: string[] = [];
    const step = onExisting((context) => {
      seen.push(...context.hosts.map(({ name }) => name));
      return () => [action({ title: 'update', run: sh`:` })];
    });
    const query: StepContext<HaproxyVars>['query'] = async (of, { parse }) =>
      new Map(
        of.map(({ name }) => [name, parse({ code: 0, stdout: name === 'a' ? 'yes' : '', stderr: '' })]),
      );
    const context: Partial<StepContext<HaproxyVars>> = { hosts, query };
    const layout = await step(context as StepContext<HaproxyVars>);
    assert.deepEqual(seen, ['a']);
    assert.deepEqual(
      hosts.map((host) => layout(host).length),
      [1, 0],
    );
  });
});
