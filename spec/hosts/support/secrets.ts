import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { quote } from '../../../lib/util/sh.ts';
import { encodings, leaks } from '../../support/encodings.ts';
import { BROKERS } from './cluster.ts';
import { INVENTORY, LAB, on, SITE, tsPlay } from './lab.ts';
import { ProcessWatch } from './process-watch.ts';

/** By the passwords of the lab's inventory. */
const SECRETS: Readonly<Record<string, string>> = {
  'lab-admin-password': `aDm1n/pass+"w'rd" %`,
  'lab-stats-password': 'sT4ts/pass+word',
  'lab-vrrp': 'vR7/+p8=',
};
const ALL = Object.values(SECRETS);
const CODES = [...new Set(ALL.flatMap((secret) => Object.values(encodings(secret))))];

/**
 * Adds tests that replace the passwords of the running cluster with passwords from a vault. They search everything that
 * anybody could read in the meantime.
 */
export function passwordRotation(): void {
  let folder: string;
  const path = (name: string) => join(folder, name);
  before(async () => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-site-secrets-'));
    writeFileSync(path('password'), 'of the vault', { mode: 0o600 });
    let text = readFileSync(INVENTORY, 'utf8');
    for (const [old, value] of Object.entries(SECRETS)) {
      const { code, stdout, stderr } = await tsPlay(
        ['vault', 'encrypt-string', '--stdin-name', 'x', '--vault-password-file', path('password')],
        { stdin: value },
      );
      assert.equal(code, 0, stderr);
      text = text.replace(old, () => stdout.replace('x: ', '').trimEnd().replaceAll('\n', '\n          '));
    }
    writeFileSync(path('hosts.yml'), text);
  });
  after(() => rmSync(folder, { recursive: true, force: true }));

  async function searched(...more: readonly string[]) {
    const watch = new ProcessWatch(CODES);
    const args = [
      '-i',
      path('hosts.yml'),
      '-e',
      `lab_name=${LAB}`,
      '--vault-password-file',
      path('password'),
    ];
    const ended = await tsPlay([SITE, ...args, ...more, '-vvv', '-D', '--output', 'plain']);
    return { ...ended, ...(await watch.end()), text: ended.stdout + ended.stderr };
  }

  it('are searched for in a way that finds them', async () => {
    const watch = new ProcessWatch(CODES);
    const children = [
      spawn('cat', { env: { PASSWORD: ALL[0] } }),
      spawn('sh', ['-c', 'cat; :', ALL[1] ?? '']),
    ];
    await watch.searchedAll();
    for (const { stdin } of children) stdin.end();
    await Promise.all(children.map((each) => new Promise((resolve) => each.on('close', resolve))));
    const { found } = await watch.end();
    assert.ok(
      found.some((line) => line.includes('/environ')) && found.some((line) => line.includes('/cmdline')),
    );
  });

  it('are nowhere when a program on a host fails and prints all that it got', async () => {
    // Both ways to call a broker fail, but only when they get the password.
    const failing = `cat >/usr/local/bin/erl_call <<'END'
#!/bin/sh
input=$(cat)
data=$(printf '%s\\n' "$input" | sed -n 's/.*base64:decode("\\([^"]*\\)".*/\\1/p')
case $(printf %s "$data" | base64 -d 2>/dev/null) in
  *'"password":'*)
    printf 'got: %s\\n' "$(printf %s "$data" | base64 -d)" "$data" >&2
    exit 1 ;;
esac
printf '%s\\n' "$input" | exec REAL "$@"
END
cd /usr/lib/rabbitmq/bin
real=$(readlink -f rabbitmqctl)
mv rabbitmqctl rabbitmqctl.link
sed "s,REAL,$real," /usr/local/bin/erl_call >rabbitmqctl
sed -i s,REAL,/usr/bin/erl_call, /usr/local/bin/erl_call
chmod 755 rabbitmqctl /usr/local/bin/erl_call`;
    const restore = 'rm /usr/local/bin/erl_call; cd /usr/lib/rabbitmq/bin; mv rabbitmqctl.link rabbitmqctl';
    await Promise.all(BROKERS.map((host) => on(host, failing)));
    const { code, text, found, rounds } = await searched();
    await Promise.all(BROKERS.map((host) => on(host, restore)));
    assert.equal(code, 2, text);
    assert.match(text, /got: .*"name":"admin".*"password":"\*\*\*"/);
    assert.doesNotMatch(text, /got: [A-Za-z0-9+/]{20}/);
    assert.deepEqual(leaks(text, ALL), []);
    assert.deepEqual(found, []);
    assert.ok(rounds > 5, `${rounds} rounds`);
  });

  it('are nowhere when they replace the old passwords @full', async () => {
    const { code, text, found, rounds } = await searched();
    assert.equal(code, 0, text.slice(-5000));
    assert.deepEqual(leaks(text, ALL), []);
    assert.deepEqual(found, []);
    assert.ok(rounds > 20, `${rounds} rounds`);
    const login = `printf %s ${quote(SECRETS['lab-admin-password'] ?? '')} | rabbitmqctl authenticate_user admin`;
    assert.match(await on(BROKERS[0], login), /Success/);
  });
}
