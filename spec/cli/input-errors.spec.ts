import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import type { RunEvent } from '../../lib/model/results/events.ts';
import { Workplace } from './command.ts';

const SITE = `import { defineRole, definePlaybook } from 'ts-play';
const schema = (...names) => ({
  type: 'object',
  additionalProperties: false,
  required: names,
  properties: Object.fromEntries(names.map((name) => [name, { type: 'integer', description: 'a number' }])),
});
const role = (name, vars, validate) =>
  defineRole({ name, description: name, prefix: name + '_', vars, validate, steps: [() => () => []] })();
const app = role('app', schema('app_port', 'app_size', 'app_count', 'app_limit'));
const strict = role('strict', schema(), () => { throw new Error('the hosts disagree'); });
export default definePlaybook({
  lock: { name: 'site', hosts: 'db' },
  plays: [
    { name: 'one', hosts: 'web', roles: [app, strict] },
    { name: 'two', hosts: 'web', roles: [app], vars: schema('release'), tasks: () => [] },
    { name: 'three', hosts: 'db', roles: [role('db', schema('db_port'))] },
    { name: 'four', hosts: 'db', roles: [role('backup', schema('backup_days'))] },
  ],
});
`;

const HOSTS = `web:
  vars:
    ansible_host: 127.0.0.1
    app_count: many
    app_limit: "{{ nowhere }}"
    app_colour: red
  hosts:
    web1: { ansible_connection: shh }
    web2: { ansible_become: perhaps }
    web[3:9]:
`;

const MISTAKES = [
  /app_limit/,
  /needs the variable app_port/,
  /needs the variable app_size/,
  /app_count of role app must be integer/,
  /no host or group is called "db"/,
  /unknown variable app_colour/,
  /the hosts disagree/,
  /play two needs the variable release/,
  /no connection "shh"/,
  /ansible_become must be true or false/,
];

describe('many mistakes in the input @ci', () => {
  const place = new Workplace({ inProcess: true });
  before(() => place.write({ 'site.mjs': SITE, 'hosts.yml': HOSTS }));
  after(() => place.dispose());

  async function refused(args: readonly string[], expected: readonly RegExp[]): Promise<string> {
    const { code, stdout, stderr } = await place.run(...args, '--output', 'json');
    assert.equal(code, 1, stderr);
    const events = stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as RunEvent);
    const errors = events.flatMap((event) =>
      event.type === 'error' ? [`${event.error.what} ${event.error.where}`] : [],
    );
    assert.equal(errors.length, expected.length, stderr);
    for (const [index, what] of expected.entries()) assert.match(errors[index] ?? '', what);
    assert.ok(stderr.endsWith(`\n\n${expected.length} errors\n`), stderr);
    return stderr;
  }

  it('are reported by one run, each once for all hosts and plays', async () => {
    const text = await refused(['site.mjs', '-i', 'hosts.yml'], MISTAKES);
    assert.match(text, /-e app_port=…\n {2}also for: web2, web3, web4, web5, web6 and 3 more\n/);
    assert.match(text, /the hosts will also need these variables: db_port, backup_days\n/);
  });

  it('are reported by --syntax-check', () =>
    refused(['site.mjs', '-i', 'hosts.yml', '--syntax-check'], MISTAKES));

  it('are reported by lint', () => refused(['lint', 'site.mjs', '-i', 'hosts.yml'], MISTAKES));

  it('are reported for all files that can’t be read', async () => {
    place.write({ 'empty.mjs': 'export default 1;', 'a.yml': 'web:\n  host:\n', 'b.ini': '[db]\ndb1 x\n' });
    await refused(
      ['empty.mjs', '-i', 'a.yml', '-i', 'b.ini', '-e', '@one.yml', '-e', '@two.yml'],
      [/no plays/, /a\.yml:2/, /b\.ini:2/, /one\.yml/, /two\.yml/],
    );
    mkdirSync(place.path('other/group_vars'), { recursive: true });
    place.write({
      'other/hosts.yml': HOSTS,
      'other/group_vars/all.yml': '- 1',
      'other/group_vars/web.yml': '- 2',
    });
    await refused(['site.mjs', '-i', 'other/hosts.yml'], [/all\.yml/, /web\.yml/]);
  });
});
