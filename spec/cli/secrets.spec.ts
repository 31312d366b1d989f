import assert from 'node:assert/strict';
import { chmodSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { encodings, leaks } from '../support/encodings.ts';
import { Workplace } from './command.ts';

/** Values with characters that every encoding changes. */
const SECRETS = {
  vaulted: `vau/lt+ed's "pass" word`,
  commanded: 'from & a % command',
  environment: 'from=the environment?',
  filed: 'line one of a key\nline two of a key',
  given: 'given/in plain 100%',
};
const ALL = Object.values(SECRETS);
const ENCRYPTED = 'in an encrypted file: #1';

/** Prints and throws its secrets in every way that it can. */
const SITE = `import { action, definePlaybook, defineRole, sh, secret } from 'ts-play';
import { encodings } from './encodings.ts';

const leaky = defineRole({
  name: 'leaky',
  description: 'prints its secrets',
  prefix: 'leaky_',
  vars: {
    type: 'object',
    additionalProperties: false,
    properties: {
      leaky_password: { type: 'string', format: 'secret', description: 'a secret by its schema' },
      leaky_text: { type: 'string', description: 'a secret only in the inventory' },
      leaky_all: { type: 'array', items: { type: 'string' }, description: 'all secrets' },
    },
  },
  steps: [
    ({ warn, report, hosts }) => {
      const all = hosts[0]?.vars.leaky_all ?? [];
      const shown = all.flatMap((each) => Object.values(encodings(each))).join(' ; ');
      warn('careful: ' + shown);
      report({ title: shown, text: shown, data: { shown } });
      return (host) => [
        action({ title: 'print ' + shown, run: sh\`set -x; printf '%s\\\\n' \${shown}; echo \${shown} >&2\` }),
        action({ title: 'log in', run: sh\`printf '%s' \${host.vars.leaky_password ?? ''} | base64\` }),
        action({ title: 'fail', run: sh\`echo \${secret\`denied for \${host.vars.leaky_password ?? ''}\`} >&2; exit 3\` }),
      ];
    },
  ],
});

export default definePlaybook({ plays: [{ name: 'leak', hosts: 'all', roles: [leaky()] }] });
`;

const ENCODINGS = `export function encodings(secret: string): Record<string, string> {
  const bytes = Buffer.from(secret);
  return {
    plain: secret, base64: bytes.toString('base64'), basic: Buffer.from('u:' + secret).toString('base64'),
    url: encodeURIComponent(secret), json: JSON.stringify(secret), error: String(new Error(secret).stack),
  };
}
`;

describe('the secrets of a run @ci', () => {
  const place = new Workplace({ typeCheck: false });
  const env = process.env['LEAKY_SECRET'];
  before(async () => {
    process.env['LEAKY_SECRET'] = SECRETS.environment;
    place.write({
      password: 'for the vault',
      key: `${SECRETS.filed}\n`,
      printed: `${SECRETS.commanded}\n`,
      'encodings.ts': ENCODINGS,
      'site.ts': SITE,
      'throws.ts': `import { definePlaybook, secret } from 'ts-play';
const password = secret('thrown and stringified');
throw new Error('bad password ' + password.reveal());
export default definePlaybook({ plays: [] });\n`,
    });
    chmodSync(place.path('key'), 0o600);
    const { stdout, code, stderr } = await place.run(
      ...['vault', 'encrypt-string', '--vault-password-file', 'password', SECRETS.vaulted],
    );
    assert.equal(code, 0, stderr);
    const vaulted = stdout.trimEnd().replaceAll('\n', '\n      ');
    place.write({
      'hosts.yml': `all:
  vars:
    ansible_connection: local
    ansible_become: false
    leaky_password: &vaulted ${vaulted}
    leaky_text: !secret-env LEAKY_SECRET
    leaky_all:
      - *vaulted
      - !secret-command cat printed
      - !secret-env LEAKY_SECRET
      - !secret-file key
      - !secret ${JSON.stringify(SECRETS.given)}
  hosts: { one: }
`,
    });
  });
  after(() => {
    if (env === undefined) delete process.env['LEAKY_SECRET'];
    else process.env['LEAKY_SECRET'] = env;
    place.dispose();
  });

  for (const output of ['plain', 'json', 'live']) {
    it(`are nowhere in the output "${output}" at -vvv, also when a task fails`, async () => {
      const options = ['-vvv', '-D', '--output', output, '--vault-password-file', 'password'];
      const { code, stdout, stderr } = await place.run('site.ts', '-i', 'hosts.yml', ...options);
      const text = stdout + stderr;
      assert.equal(code, 2, text);
      assert.match(text, /\*\*\*/);
      assert.match(text, /log in/);
      assert.deepEqual(leaks(text, ALL), []);
    });
  }

  it('are nowhere in the journals of these runs', () => {
    const folder = place.path('state/runs');
    const journals = readdirSync(folder).map((name) => readFileSync(join(folder, name), 'utf8'));
    assert.equal(journals.filter((text) => text.includes('log in')).length, 3);
    for (const text of journals) {
      assert.deepEqual(leaks(text, ALL), []);
    }
  });

  it('are in no error about a value that does not match its schema', async () => {
    const args = ['site.ts', '-i', 'hosts.yml', '--vault-password-file', 'password', '-vvv'];
    const { code, stderr } = await place.run(...args, '-e', '{ leaky_all: !secret "not a list" }');
    assert.equal(code, 1, stderr);
    assert.match(stderr, /leaky_all of role leaky must be array[\s\S]*it is \*\*\*/);
    assert.deepEqual(leaks(stderr, ['not a list']), []);
  });

  it('are hidden in variables of an encrypted file', async () => {
    const args = ['site.ts', '-i', 'hosts.yml', '--vault-password-file', 'password', '-vvv'];
    place.write({
      'extra.yml': `leaky_text: ${JSON.stringify(ENCRYPTED)}\nleaky_all: [${JSON.stringify(ENCRYPTED)}]\n`,
    });
    assert.equal(
      (await place.run('vault', 'encrypt', 'extra.yml', '--vault-password-file', 'password')).code,
      0,
    );
    const { code, stdout, stderr } = await place.run(...args, '-e', '@extra.yml');
    assert.equal(code, 2, stdout + stderr);
    assert.deepEqual(leaks(stdout + stderr, [ENCRYPTED]), []);
  });

  it('are in no error that the playbook throws, and not in its stack', async () => {
    for (const output of ['plain', 'json']) {
      const { code, stdout, stderr } = await place.run(
        'throws.ts',
        '-i',
        'hosts.yml',
        '-vvv',
        '--output',
        output,
      );
      assert.equal(code, 1);
      assert.match(stdout + stderr, /bad password \*\*\*/);
      assert.deepEqual(leaks(stdout + stderr, ['thrown and stringified']), []);
    }
  });

  it('would be found by this spec if they were printed', () => {
    for (const code of Object.values(encodings(SECRETS.vaulted)))
      assert.notDeepEqual(leaks(`x ${code} y`, ALL), [], code);
  });
});
