import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import PQueue from 'p-queue';
import { action, definePlaybook, file, parseInventory, sh, withResult } from '../../lib/index.ts';
import { asRun } from '../../lib/run/as-run.ts';
import { prepareRun } from '../../lib/run/prepare/prepare.ts';
import { Attempt } from '../../lib/temporal/worker/attempt.ts';
import { attemptPart } from '../../lib/temporal/worker/attempt-part.ts';
import { KeptFiles } from '../../lib/temporal/worker/kept/files.ts';
import type { Services } from '../../lib/temporal/worker/process/messages.ts';
import { Workplace } from '../cli/command.ts';

const inventory = parseInventory('all: {hosts: {here: {ansible_connection: local}}}', 'hosts.yml');

describe('a handover in a run with withResult', function () {
  this.timeout(120_000);
  let place: Workplace;
  beforeEach(() => {
    place = new Workplace();
  });
  afterEach(() => place.dispose());

  /** @param last the title of the task after which the worker leaves */
  async function attempted(left: string | undefined, last?: string) {
    const path = place.path('log');
    const log = (title: string) => action({ title, run: sh`echo ${title} | tee -a ${path}` });
    const tasks = [
      file({ path, state: 'absent' }),
      withResult(log('ask'), ({ stdout }) => [log(`${stdout}ed`)]),
    ];
    const plays = [
      { name: 'one', hosts: 'all', tasks },
      { name: 'two', hosts: 'all', tasks: [log('middle'), log('end')] },
    ];
    let [stored, isLeaving] = [left, false];
    const save = async (packed: string) => {
      stored = packed;
      return true;
    };
    const worker = { save, fence: async () => !isLeaving } as Services;
    const attempt = new Attempt({ run: path, activityId: 'a', queue: 'q', attempt: 1, left }, worker);
    const errors: string[] = [];
    const work = { kind: 'span', play: 0, end: 2, removed: [], reached: [], isOver: false } as const;
    const ending = await asRun(async () => {
      const prepared = await prepareRun(definePlaybook({ plays }), { inventory });
      return attemptPart(
        { prepared, forks: new PQueue(), ticket: { queue: '' } },
        { work, drifted: [] },
        {
          attempt,
          files: new KeptFiles(place.path('copies')),
          name: 1,
          late: async () => undefined,
          listener(event) {
            if (event.type !== 'task') return;
            isLeaving ||= event.task === last;
            if (event.error) errors.push(event.error.what);
          },
        },
      );
    }).then(({ exitCode }) => exitCode, String);
    await attempt.save();
    return { stored, ending, errors, log: readFileSync(path, 'utf8').trim().split('\n').join(' ') };
  }

  for (const [title, last, expected] of [
    ['continues after its step, and repeats nothing of it', 'middle', [0, [], 'ask asked middle end']],
    [
      'fails the host within its step',
      'ask',
      [2, ['the result of "ask" was lost with the worker that ran it'], 'ask'],
    ],
  ] as const)
    it(title, async () => {
      const first = await attempted(undefined, last);
      assert.match(String(first.ending), /leaves the rest to another one/);
      const { ending, errors, log } = await attempted(first.stored);
      assert.deepEqual([ending, errors, log], expected);
    });
});
