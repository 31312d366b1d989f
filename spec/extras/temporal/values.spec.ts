import assert from 'node:assert/strict';
import { realpathSync } from 'node:fs';
import { firstDifference, packValues, valuesOf } from '../../../lib/extras/temporal/values.ts';
import { outlineOf } from '../../../lib/extras/temporal/worker/outline.ts';
import { prepareRun } from '../../../lib/features/run.ts';
import {
  action,
  debug,
  file,
  type Play,
  parseInventory,
  playSteps,
  secret,
  sh,
  template,
} from '../../../lib/index.ts';
import { asRun } from '../../../lib/util/as-run.ts';
import { Workplace } from '../../cli/command.ts';

const inventory = parseInventory(
  "all: {children: {web: {hosts: {'w[1:30]': }}, db: {hosts: {d: }}}}",
  'i.yml',
);
const prepared = (play: Partial<Play>) =>
  prepareRun({ plays: [{ name: 'p', hosts: 'all', ...play }] }, { inventory }, true);
const valuesIn = (play: () => Partial<Play>) => asRun(async () => valuesOf(await prepared(play())));
const write = (content: string) => file({ path: '/a', content }, { title: 'a' });

describe('the values of a playbook on Temporal @ci', () => {
  const start = process.cwd();
  let places: readonly Workplace[];
  before(() => {
    places = [new Workplace(), new Workplace()];
    for (const place of places)
      place.write({ text: 'text', 'a.j2': '{{ value }}', 'b.j2': '{{ ansible_system }}' });
  });
  after(() => {
    process.chdir(start);
    for (const place of places) place.dispose();
  });

  const local = (name: string) => `${process.cwd()}/${name}`;
  const rendering = (name: string, value: string) =>
    template({ path: '/a', source: local(name), vars: { value } }, { title: 'a' });
  const TASK = 'the task "a" on w1';
  let calls = 0;
  /** A title, the play of a process with some value, and the expected difference. */
  const CASES: readonly (readonly [string, (value: string) => Partial<Play>, string?])[] = [
    ['an argument', (value) => ({ tasks: [write(value)] }), TASK],
    ['a script', (value) => ({ tasks: [action({ title: 'a', run: sh`echo ${value}` })] }), TASK],
    ['the environment of a play', (value) => ({ env: { A: value }, tasks: [write('')] }), TASK],
    ['a template', (value) => ({ tasks: [rendering('a.j2', value)] }), TASK],
    ['a template that needs facts', (value) => ({ tasks: [rendering('b.j2', value)] }), TASK],
    ['an undo', (value) => ({ tasks: [], undo: [write(value)] }), TASK],
    ['a step with a context', (value) => ({ roles: [playSteps('r', [(_) => () => [write(value)]])] }), TASK],
    [
      'a handler',
      (value) => ({
        tasks: [{ ...write(''), options: { notify: { name: 'h', script: sh`echo ${value}` } } }],
      }),
      TASK,
    ],
    [
      'a task of the last group',
      (value) => ({ tasks: ({ name }) => (name === 'd' ? [write(value)] : []) }),
      'the task "a" on d',
    ],
    [
      'a missing task',
      (value) => ({ tasks: value === 'one' ? [write(''), action({ title: 'b', run: sh`:` })] : [write('')] }),
      `what follows ${TASK}`,
    ],
    ['the name of a play', (value) => ({ name: value, tasks: [] }), 'the play "two"'],
    ['a message', (value) => ({ tasks: [debug(value)] })],
    ['a secret', (value) => ({ tasks: [file({ path: '/a', content: secret(value.repeat(4)) })] })],
    ['a value that each call computes', () => ({ tasks: () => [write(String(calls++))] })],
    ['a source', () => ({ tasks: [file({ path: '/a', source: local('text') }), rendering('a.j2', '')] })],
    ['the directory of the project', () => ({ tasks: [action({ title: 'a', run: sh`cd ${local('x')}` })] })],
    [
      'a path on the hosts that is the directory of a worker',
      () => ({ tasks: [write(realpathSync(places[0]?.path('.') ?? ''))] }),
    ],
    [
      'a role that allows differences',
      (value) => ({ roles: [playSteps('r', [() => () => [write(value)]], { allow: ['temporal-values'] })] }),
    ],
  ];
  for (const [title, play, expected] of CASES)
    it(`${expected ? 'differ' : 'do not differ'} in ${title}`, async () => {
      const valuesAt = (at: number, value: string) => {
        process.chdir(places[at]?.path('.') ?? '');
        return valuesIn(() => play(value));
      };
      const first = packValues(await valuesAt(0, 'one'));
      assert.equal(firstDifference(first, await valuesAt(1, 'one')), undefined);
      assert.equal(firstDifference(first, await valuesAt(1, 'two')), expected);
    });

  it('do not call a step that takes an argument, if its role allows early-error', async () => {
    let count = 0;
    const roles = [playSteps('r', [(_) => void count++], { allow: ['early-error'] })];
    await asRun(async () => valuesOf(await prepared({ roles })));
    assert.equal(count, 0);
  });

  it('keep a play on one worker if its step computes a value for all hosts', async () => {
    const step = () => {
      const release = String(Date.now());
      return () => [write(release)];
    };
    const { plays } = await asRun(async () =>
      outlineOf(await prepared({ roles: [playSteps('r', [step])] }), 'q'),
    );
    assert.match(plays[0]?.span?.why ?? '', /role r, whose step computes new values at each call/);
  });
});
