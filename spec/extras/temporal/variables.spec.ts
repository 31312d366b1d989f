import assert from 'node:assert/strict';
import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { digestOfEnvironment } from '../../../lib/extras/temporal/environment-digest.ts';
import { fingerprintOver } from '../../../lib/extras/temporal/fingerprint.ts';
import { watchEnvironment } from '../../../lib/extras/temporal/worker/environment-reads.ts';
import { VariableCheck } from '../../../lib/extras/temporal/worker/variables.ts';
import { runRequest } from '../../../roles/program/project.ts';
import { Workplace } from '../../cli/command.ts';

/** The value of VERSION, and the key for hashes. */
type Machine = readonly [version: string | undefined, key?: string];

describe('an environment variable that only a task with facts reads, on Temporal @ci', function () {
  this.timeout(120_000);
  const place = new Workplace();
  const original = { ...process.env };
  const LISTS = {
    code: '({ facts }) => [file({ path, content: facts.os.id + process.env.VERSION })]',
    callback:
      "withResult(action({ title: 'ask', run: sh`:` }), () => [file({ path, content: 'v' + process.env.VERSION })])",
    awaiting:
      "async ({ query }) => [file({ path, content: (await query(stat('/'))).kind + process.env.VERSION })]",
    lookup: `[template({ source: '${place.path('version.j2')}', path })]`,
    connection: '({ facts, vars }) => [file({ path, content: facts.os.id + vars.ansible_key })]',
  };
  before(() => {
    const lookup = `"{{ lookup('env', 'VERSION') }}"`;
    place.write({
      'hosts.yml': `all: { hosts: { a: { ansible_connection: local, version: ${lookup}, ansible_key: ${lookup} } } }`,
      'version.j2': '{{ ansible_hostname }} {{ version }}',
    });
    for (const [name, tasks] of Object.entries(LISTS))
      place.write({
        [`${name}.ts`]: `import { action, file, sh, stat, template, withResult } from 'ts-play';
const path = '${place.path('out')}';
export default { plays: [{ name: 'p', hosts: 'all', tasks: ${tasks} }] };`,
      });
  });
  afterEach(() => {
    for (const name of ['VERSION', 'TS_PLAY_HASH_KEY']) setVariable(name, original[name]);
    rmSync(place.path('out'), { force: true });
  });
  after(() => place.dispose());

  function setVariable(name: string, value: string | undefined): void {
    if (value === undefined) Reflect.deleteProperty(process.env, name);
    else process.env[name] = value;
  }

  function become([version, key = 'common']: Machine) {
    setVariable('VERSION', version);
    setVariable('TS_PLAY_HASH_KEY', key);
    return digestOfEnvironment();
  }

  /** Runs a playbook as a worker. @returns its errors, and whether it has changed the host */
  async function observe(name: string, [client, first, own]: readonly Machine[]) {
    const inputs = { times: {}, client: become(client ?? ['']), first: become(first ?? ['']) };
    become(own ?? first ?? ['']);
    const check = new VariableCheck('w');
    const close = watchEnvironment(
      () => false,
      (read) => check.add(read),
    );
    const request = {
      playbook: place.path(`${name}.ts`),
      inventory: place.path('hosts.yml'),
      typeCheck: false,
    };
    const { errors } = await check.during({ inputs }, () => runRequest(request)).finally(close);
    const said = errors.map(({ what, why }) => `${what} ${why}`).join('\n');
    return { said, hasChanged: existsSync(place.path('out')) };
  }

  const WITH_CLIENT = /VERSION differs between your machine and the worker/;
  const WITH_FIRST = /VERSION differs between the worker w and the run's first worker/;
  const CASES: readonly (readonly [string, string, readonly Machine[], RegExp, boolean])[] = [
    ['is accepted if all agree', 'code', [['1.5'], ['1.5']], /^$/, true],
    ['is accepted if only the workers set it', 'code', [[undefined], ['1.4']], /^$/, true],
    ['changes no host if only the client sets it', 'code', [['1.5'], [undefined]], WITH_CLIENT, false],
    ['changes no host after an await', 'awaiting', [['1.5'], ['1.4']], WITH_CLIENT, false],
    ['changes no host in a lookup', 'lookup', [['1.5'], ['1.4']], WITH_CLIENT, false],
    [
      'changes no host without a common key',
      'code',
      [['1.5', 'own'], ['1.5']],
      /may differ .*TS_PLAY_HASH_KEY/,
      false,
    ],
    [
      'changes no host on a worker with another value',
      'code',
      [['1.5'], ['1.5'], ['1.4']],
      WITH_FIRST,
      false,
    ],
    ['changes no host in a callback', 'callback', [[undefined], [undefined], ['1.4']], WITH_FIRST, false],
    ["changes no host in another worker's lookup", 'lookup', [['1.5'], ['1.5'], ['1.4']], WITH_FIRST, false],
    ['may differ in a connection setting', 'connection', [['1.5'], ['1.4'], ['1.3']], /^$/, true],
  ];
  for (const [title, name, machines, expected, isChanged] of CASES)
    it(title, async () => {
      const { said, hasChanged } = await observe(name, machines);
      assert.match(said, expected);
      assert.equal(hasChanged, isChanged);
    });

  it('has neither its name nor its value in the digest', () => {
    assert.doesNotMatch(JSON.stringify(become(['swordfish'])), /VERSION|swordfish/);
  });
});

describe('the fingerprint of an empty directory @ci', () => {
  it("equals a missing directory's, because a clone lacks it", async () => {
    const place = new Workplace();
    const hash = async () => (await fingerprintOver([place.path('templates')])).files;
    try {
      const missing = await hash();
      mkdirSync(place.path('templates'));
      assert.deepEqual(await hash(), missing);
      place.write({ 'templates/a': '' });
      assert.notDeepEqual(await hash(), missing);
    } finally {
      place.dispose();
    }
  });
});
