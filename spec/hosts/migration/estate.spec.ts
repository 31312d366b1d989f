import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import type { Verdict } from '../../../roles/domain/migration/report/model.ts';
import { describeBackups } from '../single-broker/backups.ts';
import { describeInternals } from '../single-broker/internals.ts';
import { FRONT_PORT } from '../support/cluster.ts';
import { reportFigure } from '../support/figures.ts';
import { INVENTORY, LAB, lab, on, type Played, tsPlay } from '../support/lab.ts';
import { differences, explanation } from './estate/compare.ts';
import { generate } from './estate/generator.ts';
import type { Job, Observation } from './estate/model.ts';
import { erlangData } from './support/erlang-data.ts';
import { playbooksOn } from './support/playbooks.ts';
import { inBroker } from './support/workload.ts';

const [OLD, NEW] = ['hadoop001', 'hadoop002'];
/** `TS_PLAY_ESTATES=50` asks for so many estates, and `SEED=7` for the first one. */
const FIRST = Number(process.env.SEED ?? 1);
const SEEDS = Array.from({ length: Number(process.env.TS_PLAY_ESTATES ?? 1) }, (_, index) => FIRST + index);
const SHOWN = 20;
const FRONT = { hostname: '192.0.2.11', port: FRONT_PORT, username: 'admin', password: 'lab-admin-password' };

/** One old broker that is also the proxy, and one new broker. */
function described(): string {
  const { all } = parse(readFileSync(INVENTORY, 'utf8'));
  const { brokers, proxies } = all.children;
  const hosts = { [OLD]: { ansible_host: '192.0.2.11' }, [NEW]: { ansible_host: '192.0.2.12' } };
  const children = {
    brokers: { vars: brokers.vars, hosts: { [OLD]: {} } },
    proxies: { vars: proxies.vars, hosts: { [OLD]: {} } },
    green: { hosts: { [NEW]: {} } },
  };
  return stringify({ all: { ...all, hosts, children } });
}

/** The watchdog leaves the virtual hosts of this user alone, so that a twin has only its own policies and classic queues. */
async function createVhosts(
  host: string,
  { vhosts, version }: Pick<Job, 'vhosts' | 'version'>,
): Promise<void> {
  const wanted = vhosts.map(({ name, seed }) => [name, generate(seed, version).policies]);
  await inBroker(
    host,
    `[begin
  rabbit_vhost:add(V, <<"rmq-internal">>),
  ok = rabbit_auth_backend_internal:set_permissions(<<"admin">>, V, <<".*">>, <<".*">>, <<".*">>, <<"spec">>),
  [ok = apply(rabbit_policy, case IsOperator of true -> set_op; false -> set end,
      [V, Name, Pattern, maps:to_list(Keys), Priority, To, <<"spec">>])
    || #{<<"name">> := Name, <<"pattern">> := Pattern, <<"definition">> := Keys, <<"priority">> := Priority,
      <<"applyTo">> := To, <<"isOperator">> := IsOperator} <- Policies]
end || [V, Policies] <- ${erlangData(wanted)}], ok.`,
  );
}

const deleteVhosts = (host: string, names: readonly string[]) =>
  inBroker(host, `[rabbit_vhost:delete(V, <<"spec">>) || V <- ${erlangData(names)}], ok.`);

async function clients(
  job: Pick<Job, 'vhosts' | 'version'>,
): Promise<Record<string, readonly Observation[]>> {
  const script = new URL('./estate/main.ts', import.meta.url).pathname;
  const { code, stdout, stderr } = await tsPlay(
    ['lab', 'enter', '--name', LAB, '--', process.execPath, script],
    {
      stdin: JSON.stringify({ ...FRONT, ...job }),
    },
  );
  assert.equal(code, 0, stderr);
  return JSON.parse(stdout);
}

function verdictsOf({ events }: Played): readonly Verdict[] {
  const all = events.flatMap((each) =>
    each.type === 'report' ? ((each.data as { verdicts?: Verdict[] })?.verdicts ?? []) : [],
  );
  assert.ok(all.length > 0, 'the run shows a report');
  return all;
}

/** Fails with the first differences, and writes all of them to a file if there are more. */
function assertNone(unexplained: readonly string[]): void {
  if (unexplained.length === 0) return;
  const lines = [
    `the report does not explain ${unexplained.length} differences`,
    ...unexplained.slice(0, SHOWN),
  ];
  if (unexplained.length > SHOWN) {
    const file = join(mkdtempSync(join(tmpdir(), 'ts-play-differences-')), 'unexplained.txt');
    writeFileSync(file, `${unexplained.join('\n')}\n`);
    lines.push(`all of them are in ${file}`);
  }
  assert.fail(lines.join('\n'));
}

function migrationTests(): void {
  const folder = mkdtempSync(join(tmpdir(), 'ts-play-estate-'));
  const inventory = join(folder, 'inventory.yml');
  const { run, succeeds } = playbooksOn(inventory);

  /** Builds each estate twice on the host, migrates one copy with all blockers accepted, and compares what clients see. */
  async function compare(host: string, playbook: string): Promise<void> {
    const version = (await inBroker(host, 'rabbit_misc:version().')).replaceAll('"', '');
    const copies = (prefix: string, ...steps: ('build' | 'play')[]) =>
      SEEDS.map((seed) => ({ name: `${prefix}-${seed}`, seed, steps }));
    const [twins, estates] = [copies('twin', 'build', 'play'), copies(playbook, 'build')];
    await createVhosts(host, { version, vhosts: [...twins, ...estates] });
    const before = await clients({ version, vhosts: [...twins, ...estates] });
    await deleteVhosts(
      host,
      twins.map(({ name }) => name),
    );

    const first = await run(playbook);
    const blockers = verdictsOf(first).flatMap(({ id, outcome }) =>
      outcome === 'blocks' ? ['--accept', id] : [],
    );
    const verdicts = verdictsOf(first.code === 0 ? first : await succeeds(playbook, ...blockers));
    const after = await clients({ version, vhosts: copies(playbook, 'play') });
    await deleteVhosts(
      NEW,
      estates.map(({ name }) => name),
    );

    const found = estates.flatMap(({ name, seed }) => {
      const estate = generate(seed, version);
      return differences(before[`twin-${seed}`] ?? [], after[name] ?? []).map((each, _at, all) => ({
        rule: explanation(each, all, estate, name, verdicts),
        text: `seed ${seed}: ${JSON.stringify(each)}`,
      }));
    });
    const counts = [...new Set(found.map(({ rule }) => rule))].map(
      (rule) => `${rule ?? 'unexplained'}: ${found.filter((each) => each.rule === rule).length}`,
    );
    reportFigure(
      `\`${playbook}.ts\` from ${version}, with \`TS_PLAY_ESTATES=${SEEDS.length}\`: ${Object.values(before).flat().length} observations, ${found.length} differences, ${found.filter(({ rule }) => !rule).length} not explained by the report.`,
    );
    console.log(`      differences by rule: ${counts.join(', ')}`);
    assertNone(found.flatMap(({ rule, text }) => (rule === undefined ? text : [])));
    assert.ok(
      found.some(({ rule }) => rule === 'exchange'),
      'the clients have read moved messages',
    );
  }

  before(async () => {
    writeFileSync(inventory, described());
    await succeeds('site');
    await on(OLD, 'rabbitmq-plugins -q enable rabbitmq_consistent_hash_exchange');
  });
  after(() => rmSync(folder, { recursive: true, force: true }));

  it('differ only as the report of blue-green.ts says', () => compare(OLD, 'blue-green'));
  it('differ only as the report of migrate-queues.ts says', () => compare(NEW, 'migrate-queues'));
}

describe('one broker with RabbitMQ 3.10 and one with 4.x @full', function () {
  this.timeout('60m');

  before(async () => {
    await lab('down');
    await lab('up', '--hosts', '1');
    await lab('up', '--hosts', '2', '--image', 'trixie');
  });
  after(() => lab('down'));

  for (const [version, host, address] of [
    ['3.10', OLD, '192.0.2.11'],
    ['4.x', NEW, '192.0.2.12'],
  ] as const)
    describe(`on ${version}`, () => {
      describeInternals(host);
      describeBackups(host, address);
    });
  describe('a migrated estate and its twin on the old cluster', migrationTests);
});
