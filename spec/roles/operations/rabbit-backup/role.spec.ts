import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { NoVars, Reply, Report, RoleHost, RoleUse } from '../../../../lib/index.ts';
import type { QueueHealth } from '../../../../roles/domain/rabbitmq/health/health.ts';
import type { Snapshot } from '../../../../roles/domain/rabbitmq/node/snapshot.ts';
import { rabbitBackup } from '../../../../roles/operations/rabbit-backup/index.ts';
import { rabbitRestore } from '../../../../roles/operations/rabbit-restore/index.ts';
import { backupsIn, saveBackup, tagOf } from '../../../../roles/operations/support/backups.ts';
import { entities } from '../../domain/rabbitmq/entity-state.ts';
import { answer, appStopped, context, down, known, running } from '../../domain/rabbitmq/nodes.ts';
import { packed } from '../../domain/rabbitmq/packed.ts';
import { a, b, c, health, queue } from '../../domain/rabbitmq/views.ts';
import { throwRefusal } from '../rabbit-restore/refusal.ts';

const members = [a, b, c];
const sees = (host: string, up: readonly string[], partitions: readonly string[] = []) =>
  running(host, { members, up, partitions });
const WHOLE = { a: sees('a', members), b: sees('b', members), c: sees('c', members) };
const documentOf = (id: string, name = 'orders') =>
  JSON.stringify({ cluster_id: id, queues: [{ vhost: '/', name }] });
const exported = (text: string): Reply => ({
  code: 0,
  stdout: gzipSync(text).toString('base64'),
  stderr: '',
});

interface Given {
  readonly nodes?: Readonly<Record<string, Snapshot>>;
  readonly limit?: string;
  readonly check?: boolean;
  readonly reply?: Reply;
  readonly id?: string;
  readonly queues?: readonly QueueHealth[];
}

async function play(
  use: RoleUse,
  { nodes = WHOLE, limit = 'abc', check = false, id = 'one', ...given }: Given = {},
) {
  const all = [...'abc'].map((name): RoleHost<NoVars> => ({ ...known(name, name), vars: {} }));
  const hosts = all.filter(({ name }) => limit.includes(name));
  const reports: Report[] = [];
  const replies: Readonly<Record<string, Reply>> = {
    'definitions of the cluster': given.reply ?? exported(documentOf(id)),
    'entities of the cluster': packed(
      entities({ globalParameters: [{ name: 'internal_cluster_id', value: id }] }),
    ),
    "the cluster's health": packed(health({ queues: given.queues ?? [] })),
  };
  const { context: made, warnings } = context(hosts, nodes, {
    playHosts: all,
    check,
    report: (report) => void reports.push(report),
    query: async (asked, fact) =>
      new Map(
        asked.flatMap(({ name }) => {
          const node = nodes[name];
          return node ? [[name, fact.parse(replies[fact.name] ?? answer(node))] as const] : [];
        }),
      ),
  });
  use.validate(hosts, made);
  const layout = await use.steps[0]?.(made);
  throwRefusal(hosts.flatMap((host) => layout?.(host) ?? []));
  return {
    text: reports.map(({ title, text }) => `${title}\n${text}`).join(),
    warnings: warnings.join('\n'),
  };
}

describe('backups of the definitions', () => {
  let root = '';
  let to = '';
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'ts-play-backup-'));
    to = join(root, 'new', 'folder');
  });
  afterEach(() => rmSync(root, { recursive: true }));
  const backup = (given?: Given) => play(rabbitBackup({ to }), given);

  for (const [what, sections, why] of [
    ['a damaged item', { queues: [{ vhost: '/' }] }, /"queues", item 1/],
    [
      'a binding without its exchange',
      { bindings: [{ vhost: '/', source: 'hidden', destination: 'q' }] },
      /hidden on \//,
    ],
  ] as const)
    it(`don't include a file with ${what}`, async () => {
      await assert.rejects(backup({ reply: exported(JSON.stringify(sections)) }), {
        what: /\.json\.rejected$/,
        why,
      });
      assert.deepEqual([backupsIn(to).length, readdirSync(to).length], [0, 1]);
    });

  it('are private files, each of them new and last, also after one from the future', async () => {
    await backup();
    const future = join(to, `definitions-29990101-000000.000-${tagOf('one')}.json`);
    writeFileSync(future, 'kept');
    // Another run is writing this one.
    writeFileSync(join(to, `.${basename(future).replace('.000', '.001')}.part`), '');
    const { text, warnings } = await backup();
    const [first, second, third] = backupsIn(to).map(({ path }) => path);
    assert.deepEqual([second, readFileSync(future, 'utf8'), warnings], [future, 'kept', '']);
    assert.ok(first && third && text.includes(`saved as ${third}\n`), text);
    assert.deepEqual(JSON.parse(readFileSync(third, 'utf8')), {
      ts_play_backup: 1,
      ...JSON.parse(documentOf('one')),
    });
    assert.deepEqual(
      [to, first].map((path) => statSync(path).mode & 0o777),
      [0o700, 0o600],
    );
    assert.match((await backup({ id: 'two' })).warnings, /belongs to another cluster/);
  });

  it('are not written in check mode, or if the export fails', async () => {
    assert.match((await backup({ check: true })).text, /would be saved in .*queues: 1/s);
    await assert.rejects(
      backup({ reply: { code: 1, stdout: '', stderr: 'no' } }),
      /not exported its definitions: no/,
    );
    await assert.rejects(backup({ reply: exported('{"password":') }), /definitions that are not valid JSON$/);
    assert.deepEqual(readdirSync(root), []);
    writeFileSync(join(root, 'file'), '');
    await assert.rejects(play(rabbitBackup({ to: join(root, 'file') })), /can't save a backup in/);
  });

  const majority = { b: sees('b', [b, c]), c: sees('c', [b, c]) };
  const pair = (host: string, partitions: readonly string[] = []) =>
    running(host, { members: [a, b], up: [`rabbit@${host}`], partitions });
  const CASES: Readonly<Record<string, readonly [Given, string | RegExp]>> = {
    'the first host is lost': [{ nodes: majority }, 'b'],
    'the first broker is new and alone': [{ nodes: { a: running('a'), ...majority } }, 'b'],
    'the first broker is stale': [{ nodes: { a: sees('a', [a], [b, c]), ...majority } }, 'b'],
    'the first broker is cut off': [{ nodes: { a: sees('a', [a]), ...majority } }, 'b'],
    'the first broker has just thawed': [{ nodes: { a: sees('a', members), ...majority } }, 'b'],
    'the others are stopped': [
      { nodes: { a: down('a', members), b: appStopped('b', members), c: sees('c', [c]) } },
      'c',
    ],
    'one of two is lost': [{ nodes: { b: pair('b') } }, 'b'],
    'only the stale one is in the run': [
      { nodes: { a: sees('a', [a], [b, c]), ...majority }, limit: 'a' },
      /may be stale/,
    ],
    'only a minority answers': [{ nodes: { a: sees('a', [a]) } }, /may be stale/],
    'two of two run apart': [{ nodes: { a: pair('a'), b: pair('b') } }, /may be stale/],
    'two of two were apart': [{ nodes: { a: pair('a', [b]), b: pair('b', [a]) } }, /may be stale/],
    'none runs': [{ nodes: { a: down('a', members) } }, /no member of the cluster runs/],
  };
  for (const [title, [given, expected]] of Object.entries(CASES))
    it(`${expected instanceof RegExp ? 'are refused' : `come from ${expected}`} if ${title}`, async () => {
      if (expected instanceof RegExp) return assert.rejects(backup(given), expected);
      const { text, warnings } = await backup(given);
      assert.match(text, new RegExp(`^definitions of ${expected}\n`));
      assert.match(warnings, /runs without rabbit@a/);
    });

  const save = (id: string, name?: string) => saveBackup(to, documentOf(id, name), tagOf(id));
  const restore = (params: object = {}, given?: Given) => play(rabbitRestore({ from: to, ...params }), given);

  it('are restored from the newest file, or from the named one', async () => {
    const old = save('one', 'old');
    save('one');
    assert.match((await restore()).text, /on the controller\nmissing:\n {2}queue orders on \//);
    for (const params of [{ from: old }, { file: basename(old) }])
      assert.match((await restore(params)).text, /queue old/);
  });

  it('are restored onto a new cluster, but onto one with a history only with consent', async () => {
    save('one');
    const declared = [queue({ name: 'orders' }), queue({ name: 'reply', exclusive: true })];
    assert.match((await restore({}, { id: 'two', queues: declared })).text, /queue orders/);
    const used = { id: 'two', queues: [queue({ name: 'own' })] };
    await assert.rejects(restore({}, used), { why: /another cluster:\n.*lacks its queues own$/ });
    assert.match((await restore({ other_cluster: true }, used)).text, /queue orders/);
  });

  it('of two clusters in one folder are not mixed up', async () => {
    const own = save('one');
    save('two');
    await assert.rejects(restore(), { why: new RegExp(`this cluster has its own backup, ${own}$`) });
    assert.ok((await restore({}, { id: 'two' })).warnings.endsWith(`--from ${own}`));
  });

  it('are refused if they are missing, damaged or of a later format', async () => {
    await assert.rejects(restore(), { why: /ENOENT/ });
    await assert.rejects(restore({ from: root }), { what: /has no backup/, next: /backup\.ts/ });
    writeFileSync(join(root, 'mine.json'), '{}');
    await assert.rejects(restore({ from: root }), { next: /--file: mine\.json$/ });
    await assert.rejects(restore({ from: root, file: 'mine.json' }), { why: /no definitions/ });
    const [good, bad] = [save('one'), save('one')];
    writeFileSync(bad, '{"queues":[');
    await assert.rejects(restore(), {
      why: /not valid JSON/,
      next: `use the previous backup: --from ${good}`,
    });
    writeFileSync(bad, '{"queues":[{"name":"orders"}]}');
    await assert.rejects(restore(), { why: /export of a single virtual host/ });
    writeFileSync(bad, '{"ts_play_backup":2}');
    await assert.rejects(restore(), { why: /newer ts-play/ });
  });
});
