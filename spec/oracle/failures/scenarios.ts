// Small playbooks that fail, and what must have run on which host. The group `web` has h1, h2 and h3; h9 is unreachable.
import type { Play } from '../../../lib/model/play.ts';

/** A script that logs its name, and then fails on the hosts in `fails`. */
export interface Step {
  readonly name: string;
  readonly fails?: string;
  /** The hosts that have the task. Default: all. */
  readonly only?: string;
  readonly once?: true;
  readonly on?: string;
  readonly ignoreFailure?: true;
  readonly notify?: Step;
}

export type Item =
  | Step
  | 'flush'
  | { readonly tasks: readonly Item[]; readonly rescue?: readonly Item[]; readonly always?: readonly Item[] };

type Options = Pick<Play, 'serial' | 'anyErrorsFatal' | 'ignoreUnreachable' | 'strategy'> & {
  readonly maxFailed?: `${number}%`;
};

export interface Scenario {
  readonly plays: readonly (Options & { readonly hosts: string; readonly tasks: readonly Item[] })[];
  /** The scripts that h1, h2 and h3 have run, and the exit code. */
  readonly result: string;
  /** Ansible's result, if it differs. docs/reference/ansible-differences.md explains why. */
  readonly ansible?: string;
}

const play = (hosts: string, tasks: readonly Item[], options: Options = {}) => ({ hosts, tasks, ...options });
const a = (options: Partial<Step> = {}): Step => ({ name: 'a', ...options });
const [b, c, h] = [{ name: 'b' }, { name: 'c' }, { name: 'h' }];
const last = play('web', [{ name: 'z' }]);

export const SCENARIOS: Readonly<Record<string, Scenario>> = {
  'one host fails': { plays: [play('web', [a({ fails: 'h1' }), b]), last], result: 'a|abz|abz|2' },
  'all hosts of a play fail': { plays: [play('h1,h2', [a({ fails: 'h1 h2' })]), last], result: 'a|a||2' },
  'one host is unreachable': { plays: [play('all', [a()]), last], result: 'az|az|az|4' },
  'the only host of a play is unreachable': { plays: [play('h9', [a()]), last], result: '|||4' },
  'one host of a play fails and the other is unreachable': {
    plays: [play('h1,h9', [a({ fails: 'h1' })]), last],
    result: 'a|||4',
  },
  'the only host of a play has failed earlier': {
    plays: [play('web', [a({ fails: 'h1' })]), play('h1', [b]), last],
    result: 'a|a|a|2',
    ansible: 'a|az|az|2',
  },
  'an unreachable host is ignored': {
    plays: [play('h9', [a()], { ignoreUnreachable: true }), last],
    result: 'z|z|z|4',
    ansible: 'z|z|z|0',
  },
  'a failure is ignored': {
    plays: [play('h1', [a({ fails: 'h1', ignoreFailure: true }), b]), last],
    result: 'abz|z|z|0',
  },
  'a host fails with the free strategy': {
    plays: [play('web', [a({ fails: 'h2' }), b], { strategy: 'free' }), last],
    result: 'abz|a|abz|2',
  },
  'any error is fatal': {
    plays: [play('web', [a({ fails: 'h1' }), b], { anyErrorsFatal: true }), last],
    // These simulated hosts begin after the failure of h1.
    result: 'a|||2',
    ansible: 'a|a|a|2',
  },
  'any error is fatal and a host is unreachable': {
    plays: [play('all', [a(), b], { anyErrorsFatal: true }), last],
    result: 'abz|abz|abz|4',
    ansible: 'a|a|a|2',
  },
  'the first batch fails': {
    plays: [play('h1,h2', [a({ fails: 'h1' })], { serial: 1 }), last],
    result: 'a|||2',
  },
  'a later batch fails': {
    plays: [play('web', [a({ fails: 'h2' })], { serial: 1 }), last],
    result: 'a|a||2',
  },
  'the last batch is unreachable': { plays: [play('all', [a()], { serial: 3 }), last], result: 'a|a|a|4' },
  'a part of a batch fails': {
    plays: [play('web', [a({ fails: 'h1' })], { serial: 2 }), last],
    result: 'a|az||2',
    ansible: 'a|az|az|2',
  },
  'fewer hosts fail than the limit': {
    plays: [play('web', [a({ fails: 'h1' }), b], { maxFailed: '50%' }), last],
    result: 'a|abz|abz|2',
  },
  'more hosts fail than the limit': {
    plays: [play('web', [a({ fails: 'h1' })], { serial: 2, maxFailed: '10%' }), last],
    result: 'a|a||2',
  },
  'a whole batch fails within the limit': {
    plays: [play('web', [a({ fails: 'h1' })], { serial: 1, maxFailed: '50%' }), last],
    result: 'a|az|az|2',
    ansible: 'a|||2',
  },
  'all hosts fail within the limit': {
    plays: [play('h1', [a({ fails: 'h1' })], { maxFailed: '100%' }), last],
    result: 'a|||2',
  },
  'a block rescues the only host': {
    plays: [play('h1', [{ tasks: [a({ fails: 'h1' }), h], rescue: [b], always: [c] }]), last],
    result: 'abcz|z|z|0',
  },
  'a rescue fails': {
    plays: [
      play('web', [{ tasks: [a({ fails: 'h1' })], rescue: [{ ...b, fails: 'h1' }], always: [c] }]),
      last,
    ],
    result: 'abc|acz|acz|2',
  },
  'an outer block rescues an inner block': {
    plays: [play('web', [{ tasks: [{ tasks: [a({ fails: 'h2' })], always: [b] }], rescue: [c] }]), last],
    result: 'abz|abcz|abz|0',
  },
  'a task fails after a notification': {
    plays: [play('web', [a({ notify: h }), { ...b, fails: 'h1' }]), last],
    result: 'ab|abhz|abhz|2',
  },
  'a task is rescued after a notification': {
    plays: [play('h1', [{ tasks: [a({ notify: h }), { ...b, fails: 'h1' }], rescue: [c] }]), last],
    result: 'abchz|z|z|0',
  },
  'an ignored failure has a handler': {
    plays: [play('h1', [a({ fails: 'h1', ignoreFailure: true, notify: h })]), last],
    result: 'ahz|z|z|0',
    ansible: 'az|z|z|0',
  },
  'the handler of the only host fails': {
    plays: [play('h1', [a({ notify: { ...h, fails: 'h1' } })]), last],
    result: 'ah|||2',
  },
  'a flushed handler fails': {
    plays: [play('web', [a({ notify: { ...h, fails: 'h1' } }), 'flush', b]), last],
    result: 'ah|ahbz|ahbz|2',
  },
  'a task with once fails': {
    plays: [play('h1,h2', [a({ once: true, fails: 'h1' }), b]), last],
    result: 'a|||2',
  },
  'a task with once is rescued': {
    plays: [play('web', [{ tasks: [a({ once: true, fails: 'h1' }), b], rescue: [c] }]), last],
    result: 'acz|cz|cz|0',
  },
  'the first host fails before a task with once': {
    plays: [play('web', [a({ fails: 'h1' }), { ...b, once: true }, c]), last],
    result: 'a|a|a|2',
    ansible: 'a|abcz|acz|2',
  },
  'the first host lacks a task with once': {
    plays: [play('web', [a({ once: true, only: 'h2' }), b]), last],
    result: 'bz||bz|2',
    ansible: 'bz|bz|bz|0',
  },
  'a play with batches has a task with once': {
    plays: [play('web', [a({ once: true }), b], { serial: 2 }), last],
    result: 'abz|bz|bz|0',
    ansible: 'abz|bz|abz|0',
  },
  'a delegated task fails': {
    plays: [play('h1,h2', [a({ on: 'h3', only: 'h1', fails: 'h3' }), b]), last],
    result: '|bz|az|2',
  },
  'a task is delegated to a failed host': {
    plays: [play('web', [a({ fails: 'h3' })]), play('h1', [{ ...b, on: 'h3' }]), last],
    result: 'az|az|ab|2',
  },
  'a delegate is unreachable': {
    plays: [play('h1,h2', [a(), { ...b, on: 'h9', only: 'h1' }, c]), last],
    result: '|acz|z|4',
    ansible: 'a|acz|z|4',
  },
};
