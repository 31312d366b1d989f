import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { z } from 'zod';
import { defineTask, type Script, secret, sh } from '../../../lib/index.ts';
import type { TaskType } from '../../../lib/model/task.ts';
import { emptyFolder, runHere } from '../../support/local-contract.ts';

const SCHEMAS: Readonly<Record<string, NonNullable<TaskType<unknown, unknown>['argumentSchema']>>> = {
  'JSON Schema': {
    type: 'object',
    properties: {
      name: { type: 'string', pattern: '^[a-z]+$' },
      state: { type: 'string', enum: ['up', 'down'], default: 'up' },
      force: { type: 'boolean' },
      ports: { type: 'array', items: { type: 'integer', minimum: 1 } },
      write: {},
    },
    required: ['name'],
  },
  Zod: z.object({
    name: z.string().refine((name) => /^[a-z]+$/.test(name), { error: ({ input }) => `${input} is no word` }),
    state: z.enum(['up', 'down']).default('up'),
    force: z.boolean().optional(),
    ports: z.array(z.int().min(1)).optional(),
    write: z.unknown().optional(),
  }),
};

for (const [kind, argumentSchema] of Object.entries(SCHEMAS))
  describe(`a custom task type with ${kind}`, () => {
    const root = emptyFolder();
    const custom = defineTask<{ readonly write?: Script; readonly [key: string]: unknown }, undefined>({
      name: 'custom',
      argumentSchema,
      always: true,
      title: () => 'custom',
      fact: () => ({ name: 'nothing', script: sh`:`, parse: () => undefined }),
      diff: () => [{ what: 'run' }],
      apply: ({ write = sh`:`, ...data }) => sh`printf %s ${JSON.stringify(data)} | ${write}`,
    });

    it('gets converted arguments and defaults', async () => {
      await runHere([
        custom({ name: 'web', force: secret('no'), ports: ['80'], write: sh`cat >${root}/got` }),
      ]);
      assert.deepEqual(JSON.parse(readFileSync(`${root}/got`, 'utf8')), {
        name: 'web',
        state: 'up',
        force: false,
        ports: [80],
      });
    });

    for (const [mistake, want, what] of [
      [
        'an unknown choice',
        { name: 'a', state: 'gone' },
        /^state of task custom must be 'up' or 'down', not "gone"$/,
      ],
      ['a missing argument', {}, /^task custom needs name$/],
      ['a misspelt key', { name: 'a', froce: true }, /^unknown key "froce" in task custom$/],
      ['a nested value out of range', { name: 'a', ports: [0] }, /^ports\.0 of task custom must be >= 1$/],
      ['a wrong secret without showing it', { name: secret('hunter2') }, /^name of task custom(?!.*hunter)/],
    ] as const)
      it(`rejects ${mistake}`, () => assert.throws(() => custom(want), { what }));
  });
