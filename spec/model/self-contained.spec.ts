import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  action,
  defineOperation,
  defineRole,
  file,
  playSteps,
  type RoleOptions,
  sh,
} from '../../lib/index.ts';
import { packageRoot } from '../../lib/util/package.ts';
import { eachWorld } from '../features/undo/world.ts';

describe('the option selfContained', () => {
  const world = eachWorld();
  const tasks = () => [
    action({ title: 'script', run: sh`:` }),
    file({ path: world().at('f'), state: 'absent' }),
  ];
  const steps = [() => tasks];
  const params = { type: 'object', properties: {} } as const;
  const forms = {
    role: (options: RoleOptions) => defineRole({ name: 'r', tasks, ...options })(),
    operation: (options: RoleOptions) =>
      defineOperation({ name: 'r', description: '', params, steps: () => steps, ...options })(),
    playSteps: (options: RoleOptions) => playSteps('r', steps, options),
  };

  for (const [name, make] of Object.entries(forms)) {
    it(`decides whether check mode trusts a task after a script: ${name}`, async () => {
      const predict = async (options: RoleOptions) =>
        (
          await world().run({ plays: [{ name: 'p', hosts: 'all', roles: [make(options)] }] }, { check: true })
        ).events.flatMap((event) => (event.type === 'task' ? (event.dependsOn ?? []) : []));
      assert.deepEqual([await predict({}), await predict({ selfContained: true })], [['script'], []]);
    });

    it(`must be a boolean: ${name}`, () =>
      assert.throws(() => make({ selfContained: 'no' as never }), /must be true or false/));
  }

  it('is declared by every shipped role and operation', () => {
    const root = join(packageRoot, 'roles');
    const sources = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter((path) =>
      path.endsWith('.ts'),
    );
    const undeclared = sources.filter((path) => {
      const code = readFileSync(join(root, path), 'utf8');
      return (
        code.split(/\b(?:defineRole|defineOperation|playSteps)\(/).length >
        code.split(/selfContained:|\.\.\.CLUSTER_ROLE/).length
      );
    });
    assert.deepEqual(undeclared, []);
  });
});
