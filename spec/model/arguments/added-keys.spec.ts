import assert from 'node:assert/strict';
import * as library from '../../../lib/index.ts';
import { OPTION_SHAPES } from '../../../lib/model/arguments/option-shapes.ts';
import { keysOfShapes } from '../../../lib/model/arguments/shape.ts';
import type { Keys } from '../../../lib/model/keys.ts';
import { ADDED_KEYS } from '../../../lib/model/mistakes/added-keys.ts';
import { SHAPES } from '../../../lib/tasks/support/argument-shapes.ts';
import { messageOf } from '../../../lib/util/errors.ts';
import { Site } from '../../run/site.ts';
import { thing } from '../../run/things.ts';

const { block, defineRole, httpFact, playSteps, user } = library;

describe('an extra key that resembles a key of a later release', () => {
  /** The warnings or the error at each level of `strict`. The tags leave out the tasks, which the simulated host cannot run. */
  async function byLevel(play: () => object): Promise<readonly string[]> {
    const results: string[] = [];
    for (const strict of [false, 1, 2, 3] as const) {
      const site = new Site();
      const plays = [{ hosts: 'h1', tags: ['all of it'], ...play() }];
      const error = await site.run(plays, { strict, skipTags: ['all of it'] }).then(
        ({ errors }) => errors?.[0],
        (thrown) => thrown,
      );
      const said = error ? `${error.what}: ${error.next}` : site.of('warning')[0]?.text;
      assert.match(String(said), /^unknown key .*did you mean/);
      results.push(error ? 'error' : 'warning');
    }
    return results;
  }
  const person = { name: 'ann', dbPassword: 'x' };
  const value = { name: 't', value: 'v' };
  const check = () => [];

  for (const [where, level, play] of [
    ['a task', 3, () => ({ tasks: [user(person)] })],
    ['a task that a function makes', 3, () => ({ tasks: () => [user(person)] })],
    [
      'a task of a step with a context',
      3,
      () => ({ roles: [playSteps('r', [(_) => () => [user(person)]])] }),
    ],
    ['the options of a task', 1, () => ({ tasks: [thing(value, Object({ envs: {} }))] })],
    ['a block', 1, () => ({ tasks: block(Object({ tasks: [thing(value)], envs: {} })) })],
    ['httpFact', 1, () => ({ tasks: () => httpFact(Object({ url: 'http://h', decompres: true })) && [] })],
    ['a play', 2, () => ({ allows: [], tasks: [thing(value)] })],
    ['a gate', 1, () => ({ gates: [{ name: 'g', check, allows: [] }] })],
    ['a role', 1, () => ({ roles: [defineRole(Object({ name: 'r', tasks: [], sources: [] }))()] })],
    ['playSteps', 1, () => ({ roles: [playSteps('r', [], Object({ allows: [] }))] })],
  ] as const)
    it(`is a warning in ${where}, and an error from level ${level}`, async () => {
      const expected = [0, 1, 2, 3].map((each) => (each < level ? 'warning' : 'error'));
      assert.deepEqual(await byLevel(play), expected);
    });

  function errorOf(type: string, key: string): string {
    const make = Reflect.get(
      library,
      type === 'package' ? 'packages' : type.replace(/-(.)/, (_, first) => first.toUpperCase()),
    );
    try {
      return make({ [`${key}s`]: 1 }) && '';
    } catch (thrown) {
      return messageOf(thrown);
    }
  }

  it('is accepted by every task type in the table', () => {
    const others = /^(?:ansibleRole|block|gates|httpFact|notify|operation|options|play\w*|role)$/;
    for (const [type, keys] of Object.entries(ADDED_KEYS).filter(([owner]) => !others.test(owner)))
      for (const key of Object.keys(keys).filter((each) => each !== 'user'))
        assert.doesNotMatch(errorOf(type, key), /^unknown key|not a function/, `${type}.${key}`);
  });

  it('stays an error for a task type that has always had the key', () => {
    assert.match(errorOf('user', 'shell'), /^unknown key "shells"/);
    assert.match(errorOf('file', 'secret'), /^unknown key "secrets"/);
  });

  // spec/compat/api.spec.ts checks the objects whose types have a name.
  it('is in the table if a nested object has gained the key', () => {
    const first: Readonly<Record<string, string>> = {
      files: 'path url sha256',
      gates: 'name within at check',
      lock: 'name hosts',
      login: 'user address port privateKeyFile password becomePassword',
      logins: 'registry user password',
      notify: 'name script resources timeLimit oneAtATime',
      retry: 'attempts delay until',
      source: 'onHost path url',
    };
    const unlisted = (keys: Keys): readonly string[] =>
      [...keys].flatMap(([owner, nested]) => {
        if (nested === true) return [];
        const known = [...(first[owner]?.split(' ') ?? []), ...Object.keys(ADDED_KEYS[owner] ?? {})];
        const own = [...nested.keys()].filter((key) => !known.includes(key));
        return [...own.map((key) => `${owner}.${key}`), ...unlisted(nested)];
      });
    const shapes = [...Object.values(SHAPES), ...Object.values(OPTION_SHAPES)];
    assert.deepEqual(
      shapes.flatMap((shape) => unlisted(keysOfShapes(shape))),
      [],
    );
  });
});
