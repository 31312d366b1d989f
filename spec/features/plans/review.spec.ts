import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { Workplace } from '../../cli/command.ts';

describe('the review of a plan @ci', function () {
  this.timeout(120_000);
  let place: Workplace;
  beforeEach(() => {
    place = new Workplace({ typeCheck: false, inProcess: true });
  });
  afterEach(() => place.dispose());

  const DOWN = 'ansible_connection: ssh, ansible_host: 127.0.0.1, ansible_port: 1';
  const hosts = (a = '', value = 1) =>
    place.write({
      'hosts.yml': `all: { vars: { ansible_connection: local, value: ${value} }, hosts: { a: { ${a} }, b: } }`,
    });
  function write(tasks: string, play = "hosts: 'a'", config = {}): void {
    hosts();
    place.write({
      'ts-play.config.json': JSON.stringify({ inventory: 'hosts.yml', ...config }),
      'site.mjs': `import * as t from 'ts-play';
const { sh } = t, at = (name) => '${place.folder}/' + name;
export default t.definePlaybook({ plays: [{ name: 'p', ${play}, tasks: ({ name, vars }) => [${tasks}] }] });`,
    });
  }
  async function run(...args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await place.run(...args);
    return `${code} ${stdout} ${stderr}`.replaceAll(/\s+/g, ' ');
  }
  const plan = (...more: readonly string[]) => run('plan', 'site.mjs', '-o', 'plan.json', ...more);
  const saved = () => readFileSync(place.path('plan.json'), 'utf8');

  const SCRIPTS = `t.command({ run: sh\`echo SHOWN1 \${t.secret('HIDDEN1')}\`, creates: at('x'), env: { DB_PASSWORD: 'HIDDEN2' } },
      { title: 'role', notify: [{ name: 'h', script: sh\`echo SHOWN2\` }, t.restart('zz')] }),
    t.action({ title: 'quiet', run: sh\`echo SHOWN3\`, changedWhen: false }),
    t.action({ title: 'private', run: sh\`echo HIDDEN3\`, secret: true }),
    t.action({ title: 'excluded', run: sh\`echo HIDDEN4\` }, { tags: ['never'] }),
    t.command({ run: sh\`echo SHOWN4\`, unless: sh\`true\` }, { title: 'doubtful' }),
    t.block({ tasks: [t.file({ path: at('x/a'), content: 'SHOWN5' })], rescue: [t.action({ title: 'r', run: sh\`echo SHOWN6\` })] }),
    t.file({ path: at('x/b'), content: 'HIDDEN5', secret: true }),
    t.file({ path: at('x/c'), content: 'HIDDEN6', shown: () => 'SHOWN7' }),
    t.file({ path: at('long'), content: 'line\\n'.repeat(300) + 'SHOWN8' })`;

  it('shows everything that would be sent, and no secret', async () => {
    write(SCRIPTS);
    assert.match(await plan(), /^0 /);
    const shown = await run('show', 'plan.json', '--diff');
    assert.equal(
      shown
        .match(/(?<=SHOWN)\d/g)
        ?.sort()
        .join(''),
      '12345678',
    );
    assert.match(shown, /script: systemctl restart zz #/);
    assert.doesNotMatch(saved(), /HIDDEN/);
  });

  it('stores no script with diffScripts: false', async () => {
    write(SCRIPTS, undefined, { diffScripts: false });
    assert.match(await plan(), /^0 /);
    assert.doesNotMatch(saved(), /SHOWN/);
  });

  const FILE = "t.file({ path: at(name + '.conf'), content: String(vars.value) })";

  it('reads the hosts after one that is down, and names that cause in apply', async () => {
    write(FILE, "hosts: 'all', serial: 1, maxFailed: 0");
    hosts(DOWN);
    assert.match(await run('drift', 'site.mjs'), /^[24] .*b\.conf/);
    assert.match(await plan(), /^4 .*b\.conf/);
    hosts();
    assert.match(await run('apply', 'plan.json'), /^2 .*the host was unreachable when the plan was made/);
    assert.equal(existsSync(place.path('b.conf')), false);
    assert.match(await run('apply', 'plan.json', '-l', 'b'), /^0 /);
    assert.equal(existsSync(place.path('b.conf')), true);
  });

  it('tells a changed variable from a changed host', async () => {
    write(FILE);
    place.write({ 'a.conf': '1' });
    await plan();
    hosts('', 2);
    assert.match(await run('apply', 'plan.json'), /^2 .*a variable has changed since the plan/);
    hosts('unrelated: 1');
    place.write({ 'a.conf': 'edited' });
    assert.match(await run('apply', 'plan.json'), /^2 .*the host is not as it was/);
  });

  const ECHO = `t.action({ title: 'echo', run: sh\`echo \${vars.value}\` })`;
  const ACT = "t.action({ title: 'act', run: sh`:` })";
  for (const [kind, tasks] of Object.entries({
    'a rescue': `t.block({ tasks: [${ACT}], rescue: [${ECHO}] })`,
    'a follow-up task': `t.withResult(${ACT}, () => [${ECHO}])`,
  }))
    it(`refuses a changed variable that only ${kind} uses`, async () => {
      write(tasks);
      await plan();
      hosts('', 2);
      assert.match(await run('apply', 'plan.json'), /^2 .*a variable has changed/);
      hosts();
      assert.match(await run('apply', 'plan.json'), /^0 /);
    });

  describe('of another version', () => {
    const planByOther = async () => {
      write(FILE, "hosts: 'all'");
      await plan();
      place.write({ 'plan.json': saved().replace(/"build":"\w+"/, '"build":"other"') });
    };

    it('is applied if it matches', async () => {
      await planByOther();
      assert.match(await run('apply', 'plan.json'), /^0 /);
      assert.equal(readFileSync(place.path('a.conf'), 'utf8'), '1');
    });

    it('changes no host if one script differs, and can still be shown', async () => {
      await planByOther();
      place.write({ 'plan.json': saved().replace(/("host":"b".*"script":)"\w+"/, '$1"other"') });
      assert.match(await run('apply', 'plan.json'), /^2 .*another version of ts-play.*b: .*make a new plan/);
      assert.deepEqual(
        readdirSync(place.folder).filter((name) => name.endsWith('.conf')),
        [],
      );
      assert.match(await run('show', 'plan.json'), /^0 .*p on a, b .*<host>\.conf \[all 2 hosts\]/);
    });
  });

  it('needs the same hash key only if it has secrets or unknown tasks', async () => {
    const withOtherKey = async (tasks: string) => {
      write(tasks);
      await plan();
      rmSync(place.path('state/hash-key.v1'));
      return run('apply', 'plan.json');
    };
    assert.match(await withOtherKey(`${FILE}, t.withResult(${ACT}, () => [])`), /^2 .*another hash key/);
    assert.equal(existsSync(place.path('a.conf')), false);
    assert.match(await withOtherKey(FILE), /^0 /);
    assert.equal(existsSync(place.path('a.conf')), true);
  });

  it('keeps the first line of a long error in the recap', async () => {
    write("t.action({ title: 'a', run: sh`echo zz-cause >&2; seq 30 >&2; false` })");
    assert.match(await run('site.mjs'), /RECAP.*why: zz-cause 1 2 … .*30/);
  });

  const VALID = `validate: (file) => sh\`grep -q good \${file} && test -e "$(dirname \${file})/included" || { echo zz-bad; false; }\``;
  for (const [title, tasks, expected] of [
    [
      'accepts content that includes a neighbor',
      `t.file({ path: at('etc/a'), content: 'good', ${VALID} })`,
      /^0 (?!.*not validated)/,
    ],
    [
      'rejects content after an unrelated change',
      `${FILE}, t.file({ path: at('etc/a'), content: 'x', ${VALID} })`,
      /^2 .*zz-bad/,
    ],
    [
      'cannot judge content that names a new file',
      `${FILE}, t.file({ path: at('etc/a'), content: at('a.conf'), ${VALID} })`,
      /^0 .*unknown: .*zz-bad/,
    ],
    [
      'is unknown if it is missing',
      "t.file({ path: at('etc/a'), content: '', validate: () => sh`zz-missing` })",
      /^0 .*unknown: .*can't run/,
    ],
    [
      'gets only the last text of consecutive edits',
      `['x', 'good'].map((line) => t.line({ path: at('etc/included'), line, ${VALID} }))`,
      /^0 /,
    ],
    [
      'runs if the last edit has no change',
      `['x', 'old'].map((line) => t.line({ path: at('etc/included'), line, ${VALID} }))`,
      /^2 .*zz-bad/,
    ],
  ] as const)
    it(`runs a validator, which ${title}`, async () => {
      write(tasks);
      mkdirSync(place.path('etc'));
      place.write({ 'etc/included': 'old\n' });
      assert.match(await plan('--run-validators'), expected);
      assert.deepEqual(readdirSync(place.path('etc')), ['included']);
      if (title.startsWith('accepts')) assert.match(await run('apply', 'plan.json'), /^0 /);
    });

  it('masks an escaped credential, and does not write it for all users', async () => {
    const task = `t.file({ path: at('role.sql'), content: 'PASSWORD ' + t.secret("Zk4'madeup-77q").reveal().replace("'", "''") })`;
    write(task);
    assert.match(await run('site.mjs', '--diff'), /^0 .*\+PASSWORD \*\*\* /);
    assert.equal(statSync(place.path('role.sql')).mode & 0o777, 0o600);
  });

  it('shows the old text of a private file with secret: false', async () => {
    write(
      "t.file({ path: at('hba'), content: 'local\\n', mode: '0640', secret: vars.value === 1 ? undefined : false })",
    );
    await run('site.mjs');
    place.write({ hba: 'local\nhost all trust\n' });
    assert.match(await run('drift', 'site.mjs', '--diff'), /-host \*\*\*/);
    assert.match(await run('drift', 'site.mjs', '--diff', '-e', 'value=2'), /-host all trust/);
  });

  it('does not mask the options of a request with a password', async () => {
    write(`t.http({ url: 'http://127.0.0.1:1/', user: 'u', password: t.secret('pw-1234') }, { ignoreFailure: true }),
      t.file({ path: at('site'), content: 'location /prom' })`);
    assert.match(await run('site.mjs', '--check', '--diff'), /\+location \/prom/);
  });
});
