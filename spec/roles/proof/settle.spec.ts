import assert from 'node:assert/strict';
import { type NoVars, type RoleHost, secret } from '../../../lib/index.ts';
import type { Health } from '../../../roles/domain/rabbitmq/health/health.ts';
import { type RunParams, runParams } from '../../../roles/proof/params.ts';
import { runOf } from '../../../roles/proof/run/run.ts';
import { settle } from '../../../roles/proof/run/settle.ts';
import { context, defaultsOf, known } from '../domain/rabbitmq/nodes.ts';
import { health, queue } from '../domain/rabbitmq/views.ts';

const controller: RoleHost<NoVars> = { ...known('localhost', '127.0.0.1'), vars: {} };
const params: RunParams = {
  ...(defaultsOf(runParams.properties) as unknown as RunParams),
  ledger: '/ledger',
  scenario: 'cut-link',
  run: 1,
  settle_seconds: 0,
  vip: '192.0.2.200',
  password: secret('x'),
};
const brokers = ['a', 'b', 'c'].map((name) => known(name, '192.0.2.1'));

/** Runs all steps of the recovery. @returns the titles of each step's tasks, and all warnings */
async function recovery(view: Health, ofFirst: Partial<Health> = {}, scenario = params.scenario) {
  const notes: string[] = [];
  const titlesByStep: string[][] = [];
  const warned: string[] = [];
  for (const step of settle) {
    const { context: own, warnings } = context<NoVars>(
      [controller],
      {},
      {
        group: (name) => (name === 'brokers' ? brokers : []),
        async query(hosts, fact) {
          const stdout = notes.join('\n');
          const answers = hosts.map(({ name }) => {
            if (fact.name === "the cluster's health")
              return [name, { ...view, node: `rabbit@${name}`, ...(name === 'a' ? ofFirst : {}) }];
            return [name, fact.parse({ code: 0, stdout, stderr: '' })];
          });
          return new Map(answers as never);
        },
      },
    );
    const tasks = await step(runOf(own, { ...params, scenario }), own);
    const titles = tasks.map(({ title, options: { on } }) => (on ? `${title} (on ${on})` : title));
    warned.push(...warnings);
    if (titles.some((title) => title.includes('settled.json'))) notes.push('settled');
    for (const title of titles)
      if (title.includes('helped')) notes.push(JSON.stringify(`help ${titlesByStep.length}`));
    titlesByStep.push(titles);
  }
  return { titlesByStep, warned };
}

const mirrored = queue({ name: 'ts-play.prove.mirrored', type: 'classic', leader: 'rabbit@b' });

describe('the duration of a fault', () => {
  it('is a parameter, except in the brief pause', () => {
    const { context: own } = context<NoVars>([controller], {}, { group: () => brokers });
    const names = ['pause-host', 'pause-host-briefly', 'broker-partition'];
    assert.deepEqual(
      names.map((scenario) => runOf(own, { ...params, scenario }).seconds),
      [20, 6, 90],
    );
  });
});

describe('the recovery after a fault of the proof', () => {
  // Without proxies no host has the virtual address, so the cluster is never healthy here.
  it('tries start-cluster.ts first, then a restart of the leader of a hanging queue', async () => {
    const { titlesByStep, warned } = await recovery(
      health({ queues: [{ ...mirrored, online: ['rabbit@b'] }] }),
    );
    assert.deepEqual(titlesByStep, [
      ['file /ledger/runs/cut-link-1/helped-0.json', 'start-cluster.ts under load'],
      ['file /ledger/runs/cut-link-1/helped-1.json', 'restart the broker that leads a hanging queue (on b)'],
      ['file /ledger/runs/cut-link-1/settled.json', 'continue for 3 s'],
    ]);
    assert.match(
      warned[1] ?? '',
      /queue mirrored has 1 of 3 copies synchronised.*: the broker was restarted on b$/,
    );
    assert.match(warned[2] ?? '', /cut-link-1 did not settle: /);
  });

  it('rejoins the stale side of a partition, also if it answers first, and restarts no other broker', async () => {
    const [stale, kept] = [['rabbit@a'], ['rabbit@b', 'rabbit@c']];
    const { titlesByStep, warned } = await recovery(
      health({ up: kept, partitions: stale, queues: [{ ...mirrored, online: kept }] }),
      { up: stale, partitions: kept, queues: [{ ...mirrored, online: stale }] },
    );
    assert.match(warned[0] ?? '', /start-cluster.ts --rejoin a was run$/);
    assert.doesNotMatch(titlesByStep.join(), /restart the broker/);
  });

  it('keeps the clients running for longer than they may wait after a pause', async () => {
    const { titlesByStep } = await recovery(health({ queues: [mirrored] }), {}, 'pause-host');
    assert.ok(titlesByStep.flat().includes('continue for 8 s'));
  });

  it('ends after the first repair when no queue hangs', async () => {
    const { titlesByStep } = await recovery(health({ queues: [mirrored] }));
    assert.deepEqual(
      titlesByStep.map(([first]) => first?.replace(/.*\//, '')),
      ['helped-0.json', 'settled.json', undefined],
    );
  });
});
