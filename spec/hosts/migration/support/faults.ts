import assert from 'node:assert/strict';
import { buildEstate, ESTATE_QUEUES, removeEstate, useEstate } from './estate.ts';
import { PROGRAM, runJob } from './jobs.ts';
import { inBroker } from './workload.ts';

/** `TS_PLAY_MIGRATION_FAULTS=1` fails every step of a migration, `=5` every fifth. Without it, a few steps fail. */
export const FAULTS = Number(process.env.TS_PLAY_MIGRATION_FAULTS ?? 0);

/** The modules of the calls with which the program changes a broker. */
const CHANGES =
  /\b(rabbit_\w+)(?=:(add|remove|delete|declare|set|clear|update)(_global|_permissions|_op|_metadata)?\(|, declare,)/g;

/** The program in place, whose process dies before its change with this number. */
const dyingAt = (step: number, program = PROGRAM) => `Changes = atomics:new(1, []),
Change = fun(Module) -> atomics:add_get(Changes, 1, 1) =:= ${step} andalso exit(self(), kill), Module end,
${program.replaceAll(CHANGES, '(Change($1))')}`;

/** What the job gets for a migration of these queues. */
export const migrationOf = (vhost: string, queues: readonly string[], policies: readonly object[] = []) => ({
  id: 'spec',
  vhost,
  onlyOpen: false,
  plan: JSON.stringify({ queues: queues.map((name) => [name, []]), policies }),
});

export const openingOf = (vhost: string) => ({ id: 'spec', vhost, onlyOpen: true });

/** The cluster has no record, shovel or virtual host of a migration. */
export async function assertTidy(host: string): Promise<void> {
  const left = await inBroker(
    host,
    `[binary_to_list(Name) || Any <- rabbit_vhost:list_names() ++
  [proplists:get_value(name, P) || P <- rabbit_runtime_parameters:list_global() ++ rabbit_runtime_parameters:list()],
  Name <- [rabbit_data_coercion:to_binary(Any)], re:run(Name, "^ts-play-(closed|migration|move)") =/= nomatch].`,
  );
  assert.equal(left, '[]');
}

/**
 * Lets a migration in place die before one change after the other. Each time the virtual host is opened, or every third time
 * finished, and must then work like one that was never migrated.
 * @param expected what `useEstate` gives without a migration
 * @returns how many migrations have died
 */
export async function openAfterFaults(
  host: string,
  expected: readonly string[],
  first: number,
  stride: number,
  program = PROGRAM,
): Promise<number> {
  for (let round = 0; round < 500; round += 1) {
    const step = first + round * stride;
    const migration = migrationOf('faulty', ESTATE_QUEUES);
    await buildEstate(host, 'faulty');
    const end = await runJob(host, dyingAt(step, program), migration);
    if (end !== 'done') {
      assert.match(end, /^(lost|killed)/, `change ${step}`);
      const next = round % 3 === 2 ? migration : openingOf('faulty');
      assert.equal(await runJob(host, PROGRAM, next), 'done', `change ${step}`);
    }
    assert.deepEqual(await useEstate(host, 'faulty'), expected, `change ${step}`);
    await assertTidy(host);
    await removeEstate(host, 'faulty');
    if (end === 'done') return round;
  }
  throw new Error('the migration has no end');
}
