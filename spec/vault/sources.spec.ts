import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { archive, download, file, type Task, template, tree } from '../../lib/index.ts';
import { sha256Of } from '../../lib/tasks/files/support/checksum.ts';
import { formatError, type PlayError } from '../../lib/util/errors.ts';
import { seal } from '../../lib/vault/vault.ts';
import { readPem } from '../../roles/domain/certificates/pem.ts';
import { TemplateSite } from '../facts/site.ts';
import { seededBytes } from '../support/seeded-bytes.ts';

describe('encrypted files on the controller @ci', () => {
  let site: TemplateSite;
  beforeEach(() => {
    site = new TemplateSite();
    mkdirSync(site.path('tls'));
  });
  afterEach(() => site.dispose());

  const encrypted = (name: string, content: string | Buffer): string => {
    const identity = { id: 'default', from: 'spec', password: () => Buffer.from('vault-password') };
    writeFileSync(site.path(name), seal(Buffer.from(content), identity, undefined));
    return site.path(name);
  };
  const deploy = async (tasks: () => readonly Task[], vars = ''): Promise<string> => {
    const options = { vault: { passwords: ['vault-password'] }, diff: true, scripts: true };
    const result = await site.play({ tasks }, vars, options);
    return [...new Set(result.tasks.map(({ status }) => status))].join();
  };
  const modeOf = (name: string): number => statSync(site.path(name)).mode & 0o777;
  const copies = (more: { decrypt?: boolean; mode?: '0644' } = {}): readonly Task[] => [
    file({ source: site.path('tls/key'), path: site.path('file'), ...more }),
    download({ source: { path: site.path('tls/key') }, to: site.path('download'), ...more }),
    tree({ source: site.path('tls'), path: site.path('tree'), ...more }),
  ];
  const COPIES = ['file', 'download', 'tree/key'];

  it('arrive decrypted and private, without their content or checksum in any event', async () => {
    site.write({ 'tls/certificate': 'public', 'tls/readme': 'public' });
    for (const content of [Buffer.from('k7-first-key\n'), Buffer.from('k7-next-key\n'), seededBytes(700)]) {
      encrypted('tls/key', content);
      assert.equal(await deploy(() => copies()), 'changed');
      for (const name of COPIES)
        assert.deepEqual([readFileSync(site.path(name)), modeOf(name)], [content, 0o600]);
      assert.doesNotMatch(JSON.stringify(site.events), new RegExp(`k7-|${sha256Of(content).slice(0, 12)}`));
    }
    assert.equal(modeOf('tree/certificate'), 0o644);
    assert.equal(await deploy(() => copies()), 'ok');
  });

  it('accept a world-readable mode, and fail if the task has no mode', async () => {
    encrypted('tls/key', seededBytes(40));
    const warnings = () => site.events.filter(({ type }) => type === 'warning').length;
    await deploy(() => copies({ mode: '0644' }));
    assert.deepEqual([COPIES.map(modeOf), warnings()], [[0o644, 0o644, 0o644], 0]);
    for (const copy of copies()) {
      assert.equal(await deploy(() => [copy]), 'failed');
      assert.match(JSON.stringify(site.events), /all users can read .* an encrypted source: set mode/);
    }
  });

  it('are copied as ciphertext with decrypt: false, without a password', async () => {
    const source = encrypted('tls/key', 'k7-key');
    await site.play({ tasks: copies({ decrypt: false }) });
    for (const name of COPIES) assert.deepEqual(readFileSync(site.path(name)), readFileSync(source));
  });

  it('use the passwords of the run in tasks that were created earlier, and are rejected without a password', async () => {
    encrypted('tls/key', 'k7-key');
    const tasks = copies();
    await assert.rejects(site.play({ tasks }), { what: /no vault password/, next: /decrypt: false/ });
    assert.deepEqual(site.contacted, []);
    await deploy(() => tasks);
    for (const name of COPIES) assert.equal(readFileSync(site.path(name), 'utf8'), 'k7-key');
  });

  it('can be the certificates of a role', async () => {
    const path = encrypted('tls/key', 'k7-key');
    await deploy(() => [file({ path: site.path('out'), content: readPem('tls_key', path).text })]);
    assert.equal(site.output, 'k7-key');
  });

  it('can be archives', async () => {
    site.write({ 'tls/key': 'k7-key' });
    const path = encrypted('keys.tgz', execFileSync('tar', ['-czC', site.path('tls'), 'key']));
    await deploy(() => [archive({ source: { path }, to: site.path('keys') })]);
    assert.equal(readFileSync(site.path('keys/key'), 'utf8'), 'k7-key');
  });

  it('can be templates, whose text appears in no diff or error', async () => {
    const source = encrypted('templates/part.j2', 'k7-key\n{{ port }}');
    const direct = () => [template({ source, path: site.path('out') })];
    for (const [port, tasks] of [direct, () => [site.task('{% include "part.j2" %}')]].entries()) {
      await deploy(tasks, `port: ${port}`);
      assert.deepEqual([site.output, modeOf('out')], [`k7-key\n${port}`, 0o600]);
      assert.doesNotMatch(JSON.stringify(site.events), /k7-key/);
    }
    encrypted('templates/part.j2', 'a\n{{ "k7-key" + }}');
    await assert.rejects(deploy(direct), (error: PlayError) => !formatError(error).includes('k7-key'));
  });

  it('keep their exact bytes through lookups and base64 filters', async () => {
    const bytes = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));
    const source = encrypted('keytab', bytes);
    const text = `{{ lookup('file', '${source}') | b64encode | b64decode }}{{ key | b64decode }}`;
    await deploy(() => [site.task(text)], `key: "${bytes.toString('base64')}"`);
    assert.deepEqual(readFileSync(site.path('out')), Buffer.concat([bytes, bytes]));
  });
});
