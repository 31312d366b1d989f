import assert from 'node:assert/strict';
import type { NoVars, RoleHost, StepContext } from '../../../../lib/index.ts';
import { Handoffs, handoffContext } from '../../../../lib/run/prepare/steps/handoffs.ts';
import { rabbitUpgrade } from '../../../../roles/operations/rabbit-upgrade/index.ts';
import { knownHost } from '../../../known-host.ts';

describe('the operation rabbit-upgrade', () => {
  it('downloads the packages before the broker goes out of service', async () => {
    const host: RoleHost<NoVars> = { ...knownHost('b1'), vars: {} };
    const offer = 'installed 4.0.5-1\n4.1.0-1\n4.0.5-1';
    const context = {
      hosts: [host],
      playHosts: [host],
      ...handoffContext(new Handoffs()),
      query: async (asked, fact) =>
        new Map(asked.map(({ name }) => [name, fact.parse({ code: 0, stdout: offer, stderr: '' })])),
    } satisfies Partial<StepContext<NoVars>>;
    const [first] = rabbitUpgrade().steps;
    const layout = await first?.(context as unknown as StepContext<never>);
    const [task, ...others] = layout?.(host as unknown as RoleHost<never>) ?? [];
    assert.equal(others.length, 0);
    const script = task?.assess({ code: 0, stdout: '', stderr: '' }, []).apply().script;
    assert.match(String(script), /--download-only.* rabbitmq-server=4\.1\.0-1/);
  });
});
