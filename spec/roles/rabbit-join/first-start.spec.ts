import assert from 'node:assert/strict';
import type { Snapshot } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import { joinSettings, type Vars } from '../../../roles/domain/settings/rabbitmq/join.ts';
import { start } from '../../../roles/rabbit-join/steps.ts';
import { down, running } from '../domain/rabbitmq/nodes.ts';
import { hostsWith, scene } from '../scene.ts';

const members = ['rabbit@a', 'rabbit@b'];

/** Whether the first host has a task that stands for the unlisted ones. */
async function hasUnlisted(nodes: readonly Snapshot[], check = true): Promise<boolean> {
  const hosts = hostsWith<Vars>(
    joinSettings,
    nodes.map(() => ({ rabbit_admin_password: 'secret' })),
  );
  const facts = {
    'state of the broker': (host: string) => nodes.find(({ node }) => node === `rabbit@${host}`),
  };
  const tasks = await scene(hosts, facts, { check }).tasksOf(start);
  return tasks.some((task) => 'standsForUnlisted' in task);
}

describe("the cluster's tasks that a plan cannot list", () => {
  it('are announced for a broker that is not installed, or has not joined', async () => {
    assert.ok(await hasUnlisted([down('a', [], 0, false)]));
    assert.ok(await hasUnlisted([running('a'), running('b')]));
  });

  it('are not announced for a member, a single running broker, or in a real run', async () => {
    assert.ok(!(await hasUnlisted([running('a', { members }), running('b', { members })])));
    assert.ok(!(await hasUnlisted([down('a', members), running('b', { members })])));
    assert.ok(!(await hasUnlisted([running('a')])));
    assert.ok(!(await hasUnlisted([down('a', [], 0, false)], false)));
  });
});
