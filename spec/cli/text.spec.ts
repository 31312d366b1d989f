import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { Workplace } from './command.ts';

const HOSTS = 'all: { hosts: { h: { ansible_connection: local } } }';

describe('what the command line shows and records @ci', () => {
  let place: Workplace;
  beforeEach(() => {
    place = new Workplace({ inProcess: true });
  });
  afterEach(() => place.dispose());
  const read = (name: string) => readFileSync(place.path(name), 'utf8');
  const run = async (line: string, code = 0) => {
    const ended = await place.run(...line.split(' '));
    assert.equal(ended.code, code, ended.stdout + ended.stderr);
    return ended.stdout + ended.stderr;
  };

  it('has no old or new secret of a file, is private, and is a plan that applies', async () => {
    place.write({
      'hosts.yml': HOSTS,
      later: 'port=1\nlogin canary-1\n',
      closed: 'canary-2',
      named: 'visible\ndb_password = canary-3\nurl=amqp://ann:canary-4@mq\n',
      whole: 'login canary-5\n',
      'run.html': '',
      'site.ts': `import { definePlaybook, file, line, secret } from 'ts-play';
const at = (name: string) => '${place.folder}/' + name;
const port = (name: string) => line({ path: at(name), match: '^port=', line: 'port=2' });
export default definePlaybook({ plays: [
  { name: 'a', hosts: 'all', tasks: () => [
    ...['later', 'closed', 'named'].map(port),
    file({ path: at('whole'), content: 'login ' + secret('canary-6').reveal(), mode: '0644' }),
  ] },
  { name: 'b', hosts: 'all', tasks: () => [line({ path: at('later'), match: '^login', line: 'login canary-7', secret: true, mode: '0644' })] },
] });`,
    });
    for (const name of ['later', 'named', 'run.html']) chmodSync(place.path(name), 0o644);
    chmodSync(place.path('closed'), 0o640);
    mkdirSync(place.path('cache/playbooks'), 0o755);
    const planned = await run(
      'plan site.ts -i hosts.yml -v -D -o plan.json --report run.html --junit run.xml',
    );
    assert.match(planned, / visible\n +db_password = \*\*\*\n +url=amqp:\/\/ann:\*\*\*@mq\n *\+port=2\n/);
    const applied = await run('apply plan.json -v -D');
    assert.equal(read('later'), 'port=2\nlogin canary-7\n');
    const inside = (folder: string) => readdirSync(place.path(folder)).map((name) => `${folder}/${name}`);
    const records = ['plan.json', 'run.html', 'run.xml', ...inside('state/runs')];
    for (const text of [planned, applied, ...records.map(read)]) assert.doesNotMatch(text, /canary/);
    for (const name of [
      ...records,
      'cache/playbooks',
      ...inside('cache/playbooks'),
      ...inside('cache/types'),
    ])
      assert.equal(statSync(place.path(name)).mode & 0o077, 0, name);
  });

  it('has no control character of a name, a title, a value or an error', async () => {
    const odd = String.raw`a\u001bc\u009b\u0007\rz`;
    place.write({
      'hosts.yml': `"g${odd}": { hosts: { "${odd}": { ansible_connection: local, v: "${odd}" } } }`,
      'wrong.yml': `all: { "${odd}": 1 }`,
      'site.mjs': `import { check, definePlaybook, sh } from 'ts-play';
const task = check({ that: '${odd}', probe: sh\`printf %s \${'${odd}'}\`, holds: ({ stdout }) => stdout }, { tags: ['${odd}'] });
export default definePlaybook({ plays: [{ name: '${odd}', hosts: 'all', tasks: [task] }] });`,
    });
    const commands = {
      'site.mjs -i hosts.yml -vvv': 2,
      'show -v': 0,
      'show --output json': 0,
      'drift site.mjs -i hosts.yml': 2,
      'site.mjs -i hosts.yml --list-hosts': 0,
      'site.mjs -i hosts.yml --list-tasks': 0,
      'site.mjs -i wrong.yml': 1,
      'inventory -i hosts.yml --graph': 0,
      'inventory -i hosts.yml --list': 0,
      'exec all -i hosts.yml -- echo 1': 0,
    };
    for (const [line, code] of Object.entries(commands)) {
      const output = await run(line, code);
      assert.doesNotMatch(output, /[^\P{Cc}\n\t]/u, line);
      assert.match(output, /a\\u001bc/, line);
    }
  });

  it('has both ends of a long output, and no template of a host is evaluated', async () => {
    place.write({
      'hosts.yml': HOSTS,
      found: '{{ 6 * 7 }}',
      'site.mjs': `import { action, defineFact, definePlaybook, defineRole, file, sh } from 'ts-play';
const fact = defineFact({ name: 'text', script: sh\`cat ${place.path('found')}\`, parse: ({ stdout }) => stdout });
const step = async ({ hosts, query }) => {
  const found = await query(hosts, fact);
  return ({ name }) => [file({ path: '${place.path('copy')}', content: found.get(name) }), action({ title: 'count', run: sh\`seq 9000\` })];
};
const role = defineRole({ name: 'r', description: 'r', prefix: 'r_', vars: { type: 'object', additionalProperties: false, properties: {} }, steps: [step] });
export default definePlaybook({ plays: [{ name: 'p', hosts: 'all', roles: [role()] }] });`,
    });
    await run('site.mjs -i hosts.yml --junit run.xml');
    assert.equal(read('copy'), '{{ 6 * 7 }}');
    assert.match(read('run.xml'), />1\n2\n.*\n1000\n\(7000 lines are left out\)\n8001\n.*\n9000</s);
    assert.equal(read('state/runs/1.ndjson').match(/"type":"output"/g)?.length, 2001);
  });
});
