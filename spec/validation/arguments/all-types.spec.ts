import assert from 'node:assert/strict';
import { inspect } from 'node:util';
import { secret } from '../../../lib/index.ts';
import { SHAPES } from '../../../lib/tasks/support/argument-shapes.ts';
import { messageOf } from '../../../lib/util/errors.ts';
import { inNewScope } from '../../../lib/util/run-scope.ts';
import { type Argument, DOCUMENTED } from './documented.ts';

const BOOLEAN = /^(?:boolean|Backup)\b/;
const NUMBER = /^(?:number|\w*Integer|\w+Number|Port)(?: \| number\[\])?$/;
const CHOICE = /^'/;

const choicesOf = ({ type }: Argument): string[] => type.split(' | ').map((each) => each.slice(1, -1));
const rejection = ({ name }: Argument): RegExp =>
  new RegExp(`^${name}\\S* of (?:the options of )?task .* must be `);

/** The task as text, or the message of its error. */
function outcome(argument: Argument, value: unknown): string {
  try {
    const { given, options, always, wait, probe, title } = argument.make(value);
    return inspect([given?.(), JSON.stringify(options), always, wait, probe.script.reveal(), title], {
      depth: 5,
    });
  } catch (thrown) {
    return messageOf(thrown);
  }
}

function assertSame(argument: Argument, value: unknown, spellings: readonly unknown[]): void {
  const expected = outcome(argument, value);
  assert.doesNotMatch(expected, rejection(argument));
  for (const spelling of spellings) {
    const actual = outcome(argument, spelling);
    // The rules of the task type may reject the value in this example; their message hides a secret.
    if (actual !== expected.replaceAll(String(value), '***')) assert.equal(actual, expected);
  }
}

/** One test over all arguments whose type matches. */
function forAll(claim: string, types: RegExp, check: (argument: Argument) => void): void {
  it(claim, () => {
    const all = [...DOCUMENTED].flatMap(([task, list]) =>
      list.filter(({ type }) => types.test(type)).map((argument) => ({ task, argument })),
    );
    assert.notEqual(all.length, 0);
    const failures = all.flatMap(({ task, argument }) => {
      try {
        inNewScope(() => check(argument));
        return [];
      } catch (thrown) {
        return [`${task}.${argument.name}: ${messageOf(thrown)}`];
      }
    });
    assert.deepEqual(failures, []);
  });
}

describe('every argument and option of every task type @ci', function () {
  this.timeout(300_000);

  it('is in the manual, from which these tests take their cases', () => {
    const documented = [...DOCUMENTED.values()].map((list) =>
      list
        .map(({ name }) => name)
        .sort()
        .join(),
    );
    const others = Object.entries(SHAPES).filter(
      ([, { fields }]) => !documented.includes(Object.keys(fields).sort().join()),
    );
    assert.deepEqual(
      others.map(([name]) => name),
      ['PackageFileWant', 'HttpRequest', 'Confirmed'],
    );
  });

  forAll('rejects a value of another type', /^(?!unknown$)/, (argument) => {
    for (const value of [Symbol('wrong'), [Symbol('wrong')]])
      assert.match(outcome(argument, value), rejection(argument));
  });

  forAll('rejects a map in place of a single value', /^(?:string|boolean|number|')/, (argument) => {
    assert.match(outcome(argument, { a: 1 }), rejection(argument));
  });

  forAll('rejects a wrong value within a map', /Record</, (argument) => {
    assert.match(outcome(argument, { A: {} }), new RegExp(`^${argument.name}\\.A of task `));
  });

  forAll("reads Ansible's spellings of a boolean, also from a secret", BOOLEAN, (argument) => {
    assertSame(argument, true, ['yes', 'True', 'ON', 'y', 't', '1', 1, secret('yes')]);
    assertSame(argument, false, ['no', 'False', 'OFF', 'n', 'f', '0', 0, secret('no')]);
  });

  forAll('rejects other words for a boolean', BOOLEAN, (argument) => {
    for (const value of [2, 'never', '']) assert.match(outcome(argument, value), /must be true or false/);
  });

  forAll('reads a number from a text or a secret', NUMBER, (argument) => {
    assertSame(argument, 1200, ['1200', ' 1200\n', '1200.0', '1_200', secret('1200')]);
  });

  forAll('rejects other texts for a number', NUMBER, (argument) => {
    for (const value of ['12 s', '', '0x10', Number.NaN, true])
      assert.match(outcome(argument, value), rejection(argument));
  });

  forAll('rejects a negative number if its type says so', /^(?:Positive|NonNegative|Port)/, (argument) => {
    assert.match(outcome(argument, -1), rejection(argument));
  });

  forAll('rejects a port outside of 1 to 65535', /^Port/, (argument) => {
    for (const value of [0, 65536]) assert.match(outcome(argument, value), rejection(argument));
  });

  forAll('rejects a fraction for a whole number', /Integer|Port/, (argument) => {
    assert.match(outcome(argument, '1.5'), rejection(argument));
  });

  forAll('reads a text from a number or a secret', /^(?:string|Mode)$/, (argument) => {
    assertSame(argument, '2750', [2750, secret('2750')]);
  });

  forAll('reads a single word as a list', /^string\[\]$/, (argument) => {
    assertSame(argument, ['web'], ['web']);
  });

  forAll('takes each of its choices from a secret', CHOICE, (argument) => {
    for (const choice of choicesOf(argument)) assertSame(argument, choice, [secret(choice)]);
  });

  forAll('lists its choices for an unknown word', CHOICE, (argument) => {
    const listed = /must be (.*), not "removed"$/.exec(outcome(argument, 'removed'))?.[1];
    assert.equal(listed, argument.type.replaceAll(' | ', ' or '));
  });

  forAll('treats null as not set', /^(?!.*\b(?:null|unknown)\b)/, (argument) => {
    if (argument.isRequired)
      assert.match(
        outcome(argument, null),
        new RegExp(`^${argument.name} of task .* is null|needs ${argument.name}`),
      );
    else assertSame(argument, undefined, [null]);
  });

  forAll('shows no secret in an error', /./, (argument) => {
    try {
      argument.make(secret('-hunter two:'));
    } catch (thrown) {
      assert.doesNotMatch(inspect(thrown), /hunter/);
    }
  });
});
