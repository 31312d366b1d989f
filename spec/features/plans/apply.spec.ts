import assert from 'node:assert/strict';
import { runOfPlan } from '../../../lib/features/plans/apply.ts';
import { buildHash } from '../../../lib/features/plans/origin.ts';
import { basisOfUnknown } from '../../../lib/features/plans/want.ts';
import { parseInventory } from '../../../lib/inventory/load.ts';
import { run } from '../../../lib/job/run.ts';
import { block } from '../../../lib/model/flow/block.ts';
import { playSteps } from '../../../lib/model/operation.ts';
import type { Play } from '../../../lib/model/play.ts';
import type { RunEvent } from '../../../lib/model/results/events.ts';
import type { Task } from '../../../lib/model/task.ts';
import type { Connect } from '../../../lib/run/options.ts';
import { PlayError } from '../../../lib/util/errors.ts';
import { type Override, Site } from '../../run/site.ts';
import { action, thing } from '../../run/things.ts';

/** Plans a play on simulated hosts, calls `between`, and applies the plan. */
async function planned(
  play: Partial<Play>,
  override: Override = () => undefined,
  between: (site: Site, failOnce: Map<string, PlayError>) => unknown = () => undefined,
  applyTo = 'h1: , h2: ',
) {
  const site = new Site(override);
  const playbook = { plays: [{ name: 'p', hosts: 'all', ...play }] };
  /** By host: the error of its next connection. */
  const failOnce = new Map<string, PlayError>();
  const connect: Connect = async ({ name }) => {
    const error = failOnce.get(name);
    if (failOnce.delete(name)) throw error;
    return site.host(name);
  };
  const options = (hosts: string, events: RunEvent[]) => ({
    inventory: parseInventory(`all: {hosts: {${hosts}}}`, 'hosts.yml'),
    connect,
    reconnectSeconds: 0,
    hashKey: () => 'key',
    onEvent: (event: RunEvent) => void events.push(event),
  });
  const plan: RunEvent[] = [];
  await run(playbook, {
    ...options('h1: , h2: ', plan),
    check: true,
    basis: true,
    diff: true,
    basisOf: (change) => basisOfUnknown(change, 'key') ?? change.basis,
  });
  between(site, failOnce);
  const start = { program: '', started: '', folder: '', args: [], playbook: '', inventory: [], check: true };
  const recorded = {
    start: { ...start, build: buildHash() },
    events: plan.map((event) => ({ at: 0, event })),
  };
  const events: RunEvent[] = [];
  const result = await runOfPlan(recorded, false)(playbook, options(applyTo, events));
  const failures = events.flatMap((event) =>
    event.type === 'host-failed' || event.type === 'unreachable' ? [`${event.host}: ${event.error.why}`] : [],
  );
  return { site, plan, result, failures, done: ['h1', 'h2'].map((name) => site.host(name).done.join('')) };
}

describe('applying a plan with a task that stands for unlisted ones @ci', () => {
  /** A role whose step has a task only in a real run. */
  const late = (name: string, selfContained: boolean) =>
    playSteps(
      name,
      [
        ({ check }) =>
          () =>
            check ? [] : [action({ name })],
      ],
      { selfContained },
    );
  const placeholder = { ...thing({ name: 't', value: 'old' }), standsForUnlisted: true };
  const start = (first: readonly Task[]) =>
    playSteps(
      'start',
      [
        () =>
          ({ name }) => [action({ name: 's' }), ...(name === 'h1' ? first : [])],
      ],
      { selfContained: true },
    );

  it('makes the changes of self-contained roles on all hosts', async () => {
    const { result, done } = await planned({ roles: [start([placeholder]), late('a', true)] });
    assert.deepEqual([result.exitCode, done], [0, ['sa', 'sa']]);
  });

  it('refuses those of other roles, and all without such a task', async () => {
    for (const roles of [
      [start([placeholder]), late('a', false)],
      [start([]), late('a', true)],
    ]) {
      const { result, done } = await planned({ roles });
      assert.deepEqual([result.exitCode, done], [2, ['s', 's']]);
    }
  });
});

describe('applying a plan @ci', () => {
  it('leaves a host alone if anything that its changes rest on has moved', async () => {
    const tasks = [action({ name: 'a' }), thing({ name: 't', value: 'new' })];
    const { site, result, failures, done } = await planned({ tasks });
    assert.deepEqual([result.exitCode, failures, done], [0, [], ['a', 'a']]);
    assert.equal(site.host('h2').values.get('t'), 'new');

    const moved = await planned({ tasks }, undefined, (other) => other.host('h2').values.set('t', 'other'));
    assert.equal(moved.result.exitCode, 2);
    assert.deepEqual(moved.failures, ['h2: "t": planned: value old → new; now: value other → new']);
    assert.deepEqual(moved.done, ['a', '']);
    const [error] = moved.result.errors;
    assert.equal(error?.kind, 'failed');
    assert.match(error.what, /when the plan was made$/);
  });

  it('leaves a host alone that could not be compared with the plan, also if it answers later', async () => {
    const error = new PlayError({ kind: 'unreachable', what: 'no route', why: 'cable' });
    const tasks = [action({ name: 'a' })];
    const { result, failures, done } = await planned({ tasks }, undefined, (_, once) =>
      once.set('h2', error),
    );
    assert.deepEqual([result.exitCode, failures, done], [4, ['h2: cable'], ['a', '']]);
  });

  it('refuses another machine with the name of a host', async () => {
    const address = 'h1: , h2: {ansible_host: 192.0.2.9}';
    const { failures, done } = await planned(
      { tasks: [action({ name: 'a' })] },
      undefined,
      undefined,
      address,
    );
    assert.match(failures.join(), /^h2: "a": the host's address/);
    assert.deepEqual(done, ['a', '']);
  });

  it('allows any change of a task that was unknown', async () => {
    const tasks = [thing({ name: 't1', value: 'new' }), thing({ name: 't2', value: 'new' })];
    let site: Site | undefined;
    const { plan, result } = await planned(
      { tasks },
      (name, { code }) =>
        code.includes('get t2') && site?.host(name).values.get('t1') !== 'new' ? { code: 1 } : undefined,
      (given) => {
        site = given;
      },
    );
    assert.deepEqual(
      plan.flatMap((event) => (event.type === 'task' && event.host === 'h1' ? [event.status] : [])),
      ['would change', 'unknown'],
    );
    assert.equal(result.exitCode, 0);
    assert.equal(site?.host('h1').values.get('t2'), 'new');
  });

  it('stops a host at the first change that is not in the plan, also if its failure is ignored', async () => {
    let site: Site | undefined;
    const { result, done } = await planned(
      {
        tasks: [
          action({ name: 'a' }),
          thing({ name: 't', value: 'old' }, { ignoreFailure: true }),
          action({ name: 'b' }),
        ],
      },
      (name, { code }) => {
        if (name === 'h2' && code.includes('do a')) site?.host(name).values.set('t', 'broken');
        return undefined;
      },
      (given) => {
        site = given;
      },
    );
    assert.equal(result.exitCode, 2);
    assert.deepEqual(done, ['ab', 'a']);
    assert.deepEqual(
      result.errors.map(({ kind, what }) => `${kind}: ${what}`),
      ['failed: the change is not in the plan'],
    );
    assert.equal(site?.host('h2').values.get('t'), 'broken');
  });

  it('lets the playbook repair what a planned change broke', async () => {
    const tasks = block({ tasks: [action({ name: 'a' })], rescue: [action({ name: 'r' })] });
    const { done } = await planned({ tasks }, (_, { code }) =>
      code.includes('do a') ? { code: 1 } : undefined,
    );
    assert.deepEqual(done, ['r', 'r']);
    const undone = await planned(
      { tasks: [action({ name: 'a' })], undo: [action({ name: 'u' })], serial: 2 },
      (_, { code }) => (code.includes('do a') ? { code: 1 } : undefined),
    );
    assert.deepEqual(undone.done, ['u', 'u']);
  });
});
