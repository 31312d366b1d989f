import assert from 'node:assert/strict';
import PQueue from 'p-queue';
import { Attempt } from '../../../lib/extras/temporal/worker/attempt.ts';
import { attemptPart } from '../../../lib/extras/temporal/worker/attempt-part.ts';
import { KeptFiles } from '../../../lib/extras/temporal/worker/kept/files.ts';
import type { Services } from '../../../lib/extras/temporal/worker/process/messages.ts';
import { prepareRun } from '../../../lib/features/run.ts';
import { definePlaybook, parseInventory } from '../../../lib/index.ts';
import { asRun } from '../../../lib/util/as-run.ts';
import { missingAnsible } from '../../oracle/ansible.ts';
import { ModuleWorld } from './module-world.ts';

const inventory = parseInventory('all: {hosts: {here: {ansible_connection: local}}}', 'hosts.yml');

describe("a handover between Ansible's modules @ci", function () {
  this.timeout('10m');
  let world: ModuleWorld;
  before(function () {
    if (missingAnsible()) this.skip();
    world = new ModuleWorld();
  });
  after(() => world?.remove());

  /** @param last the title of the task after which the worker leaves */
  async function attempted(left: string | undefined, last?: string) {
    let [stored, isLeaving] = [left, false];
    const save = async (packed: string) => {
      stored = packed;
      return true;
    };
    const worker = { save, fence: async () => !isLeaving } as Services;
    const attempt = new Attempt({ run: 'r', activityId: 'a', queue: 'q', attempt: 1, left }, worker);
    const work = { kind: 'span', play: 0, end: 1, removed: [], reached: [], isOver: false } as const;
    const ending = await asRun(async () => {
      const tasks = ['a', 'b', 'c'].map((name) => world.act(name));
      const playbook = definePlaybook({ plays: [{ name: 'p', hosts: 'all', tasks }] });
      return attemptPart(
        { prepared: await prepareRun(playbook, { inventory }), forks: new PQueue(), ticket: { queue: '' } },
        { work, drifted: [] },
        {
          attempt,
          files: new KeptFiles(world.project.path('copies')),
          name: 1,
          late: async () => undefined,
          listener(event) {
            isLeaving ||= event.type === 'task' && event.task === last;
          },
        },
      );
    }).then(({ exitCode }) => exitCode, String);
    await attempt.save();
    return { stored, ending };
  }

  it('runs each module once', () =>
    world.within(async () => {
      const first = await attempted(undefined, 'act a');
      assert.match(String(first.ending), /leaves the rest to another one/);
      assert.equal(world.log, 'a');
      assert.equal((await attempted(first.stored)).ending, 0);
      assert.equal(world.log, 'a | b | c');
    }));
});
