import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RoleUse } from '../../../lib/index.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { REMOVED_VARIABLES } from '../../../roles/domain/removed-variables.ts';
import { rabbitAdopt } from '../../../roles/rabbit-adopt/index.ts';
import { rabbitConfig } from '../../../roles/rabbit-config/index.ts';
import { rabbitEntities } from '../../../roles/rabbit-entities/index.ts';
import { rabbitStatus } from '../../../roles/rabbit-status/index.ts';
import { lintPlays } from '../../lint/support.ts';

const lint = (use: RoleUse, name: string) =>
  lintPlays([{ name: 'play', hosts: 'all', roles: [use] }], `all: { hosts: { a: { ${name}: true } } }`);

describe('a removed variable of the cluster', () => {
  it('is an error that says what to do, also in a role with another prefix', async () => {
    for (const [name, next] of Object.entries(REMOVED_VARIABLES))
      await assert.rejects(lint(rabbitStatus(), name), {
        what: `the variable ${name} no longer exists`,
        next,
      });
  });

  it('is not in the reference', () => {
    const reference = readFileSync(join(packageRoot, 'docs/reference/variables.md'), 'utf8');
    assert.deepEqual(
      Object.keys(REMOVED_VARIABLES).filter((name) => reference.includes(`\`${name}\``)),
      [],
    );
  });

  it('can have a former prefix, which only its own role rejects', async () => {
    const cases = [
      [rabbitConfig(), 'broker_settings', 'rabbit_config_settings'],
      [rabbitEntities(), 'rabbitmq_users', 'rabbit_entities_users'],
      [rabbitStatus(), 'status_queue_limits', 'rabbit_status_queue_limits'],
    ] as const;
    for (const [use, former, name] of cases) {
      await assert.rejects(lint(use, former), { next: `rename it to ${name}` });
      await lint(rabbitAdopt(), former);
    }
  });
});
