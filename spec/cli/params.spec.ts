import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { Command, Option } from 'commander';
import { addParams, paramsIn } from '../../lib/cli/options/params.ts';
import { usePlaybookHelp } from '../../lib/cli/options/playbook-help.ts';
import type { ExtraVars } from '../../lib/inventory/vars/extra-vars.ts';
import { withVars } from '../../lib/job/options.ts';
import { defineParametricPlaybook } from '../../lib/model/play.ts';
import { Workplace } from './command.ts';

const INVENTORY = `all:
  vars:
    ansible_connection: local
    ansible_become: false
  hosts:
    one:
`;

/** Writes its parameters to a file. */
const PLAYBOOK = `import { action, defineParametricPlaybook, sh } from 'ts-play';

const out: string = import.meta.dirname + '/out';

export default defineParametricPlaybook({
  name: 'tell',
  params: {
    type: 'object',
    additionalProperties: false,
    required: ['node'],
    properties: {
      node: { type: 'string', description: 'Which node.' },
      offline: { type: 'boolean', default: false, description: 'While nothing runs.' },
      max_rounds: { type: 'integer', default: 3, description: 'How many rounds.' },
      mode: { type: 'string', enum: ['fast', 'safe'], description: 'How.' },
      queues: { type: 'array', items: { type: 'string' }, default: [], description: 'Which queues.' },
      ports: { type: 'array', items: { type: 'integer' }, default: [], description: 'Which ports.' },
      limit: { type: 'integer', default: 0, description: 'Called as one of ours.' },
      extraVars: { type: 'string', description: 'Called as the value of one of ours.' },
      version: { type: 'string', description: 'Which version.' },
      token: { type: 'string', format: 'secret', default: 'hush', description: 'A secret.' },
    },
  },
  make: ({ params: { token, ...params } }) => ({
    plays: [
      { name: 'tell', hosts: 'one', tasks: [action({ title: 'tell', run: sh\`echo \${JSON.stringify(params)} >\${out}\` })] },
    ],
  }),
});
`;

const PLAIN = `import { action, definePlaybook, sh } from 'ts-play';
const out: string = import.meta.dirname + '/out';
export default definePlaybook({
  plays: [{ name: 'plain', hosts: 'one', tasks: [action({ title: 'tell', run: sh\`echo plain >\${out}\` })] }],
});
`;

describe('parameters as options @ci', () => {
  const place = new Workplace({ typeCheck: false, inProcess: true });
  before(() => place.write({ 'hosts.yml': INVENTORY, 'tell.ts': PLAYBOOK, 'plain.ts': PLAIN }));
  after(() => place.dispose());
  beforeEach(() => rmSync(place.path('out'), { force: true }));

  const written = () =>
    existsSync(place.path('out')) ? readFileSync(place.path('out'), 'utf8').trim() : undefined;
  const play = async (...args: readonly string[]): Promise<Record<string, unknown>> => {
    const { code, stdout, stderr } = await place.run('tell.ts', '-i', 'hosts.yml', ...args);
    assert.equal(code, 0, stdout + stderr);
    return JSON.parse(written() ?? '');
  };
  const refused = async (args: readonly string[], ...words: readonly RegExp[]) => {
    const outcome = await place.run(...args);
    assert.equal(outcome.code, 1, `${args.join(' ')}: ${outcome.stdout}${outcome.stderr}`);
    for (const each of words) assert.match(outcome.stderr, each);
    assert.equal(written(), undefined, 'a host was contacted');
    return outcome;
  };
  const site = ['tell.ts', '-i', 'hosts.yml', '--node', 'n1'];

  it('may be called version: after a playbook, --version is no option of ts-play', async () => {
    await refused(['plain.ts', '-i', 'hosts.yml', '--version'], /unknown option '--version'/);
    assert.equal((await play('--node', 'n1', '--version', '3.12.14')).version, '3.12.14');
  });

  it('accept values like other options', async () => {
    const defaults = { node: 'n1', offline: false, max_rounds: 3, queues: [], ports: [], limit: 0 };
    assert.deepEqual(await play('--node', 'n1'), defaults);
    assert.deepEqual(await play('--node=n1', '--offline', '--max-rounds', '5', '--mode', 'fast'), {
      ...defaults,
      offline: true,
      max_rounds: 5,
      mode: 'fast',
    });
    assert.deepEqual(await play('--max_rounds=7', '--node', 'n1', '--offline=true', '--extraVars', 'x'), {
      ...defaults,
      offline: true,
      max_rounds: 7,
      extraVars: 'x',
    });
  });

  it('override -e, also with --no-NAME', async () => {
    const extra = ['-e', 'node=e offline=true max_rounds=9'];
    const all = await play(...extra, '--node', 'o', '--no-offline', '--max-rounds', '2');
    assert.deepEqual([all['node'], all['offline'], all['max_rounds']], ['o', false, 2]);
    const some = await play('--offline=false', ...extra);
    assert.deepEqual([some['node'], some['offline'], some['max_rounds']], ['e', false, 9]);
  });

  it("don't replace the program's own options", async () => {
    const { limit } = await play('--node', 'n1', '--limit', 'one', '-e', 'limit=4');
    assert.equal(limit, 4);
  });

  it('are checked, with the place of errors', async () => {
    await refused(
      [...site, '--max-rounds', 'many'],
      /max_rounds of playbook tell must be integer\n {2}at: --max-rounds\n/,
    );
    await refused(['tell.ts', '-i', 'hosts.yml', '--offline'], /needs the variable node/);
    await refused([...site, '--offline=perhaps'], /true or false/);
    await refused([...site, '--mode', 'quick'], /Allowed choices are fast, safe/);
    await refused(['tell.ts', '-i', 'hosts.yml', '--node'], /'--node <value>' argument missing/);
    await refused(['tell.ts', '--node', 'n1'], /no inventory given/);
  });

  it("that don't exist are refused with a suggestion and without their value", async () => {
    await refused(
      [...site, '--max-round', '5'],
      /unknown option '--max-round'\n\(Did you mean --max-rounds\?\)/,
    );
    const { stderr } = await refused(
      [...site, '--tokne=geheim'],
      /unknown option '--tokne'\n\(Did you mean --token\?\)/,
    );
    assert.doesNotMatch(stderr, /geheim/);
    await refused([...site, '--chekc'], /Did you mean --check/);
    await refused([...site, '-x'], /unknown option '-x'/);
    await refused([...site, 'more.ts'], /too many arguments/);
    await refused(['plain.ts', '-i', 'hosts.yml', '--node', 'n1'], /unknown option '--node'/);
    await refused(['plain.ts', '-i', 'hosts.yml', '--no-wirte'], /Did you mean --no-write/);
    await refused(['--node', 'n1', 'tell.ts', '-i', 'hosts.yml'], /unknown option '--node'/);
    await refused(
      ['tel.ts', '-i', 'hosts.yml', '--node', 'n1'],
      /no such playbook: tel.ts/,
      /did you mean tell.ts/,
    );
  });

  it('end with a recap in JSON if they are invalid', async () => {
    for (const args of [
      [...site, '--nod', 'x', '--output', 'json'],
      [...site, '--max-rounds=x', '--output=json'],
      ['tel.ts', '--node', 'x', '--output', 'json'],
    ]) {
      const { stdout } = await refused(args);
      const recap = JSON.parse(stdout.trimEnd().split('\n').at(-1) ?? '');
      assert.deepEqual(
        [recap.type, recap.exitCode, recap.hosts, recap.errors[0].code],
        ['recap', 1, {}, 'input'],
      );
    }
  });

  it('are listed by --help after the playbook', async () => {
    const { code, stdout, stderr } = await place.run('tell.ts', '--help');
    assert.deepEqual([code, stderr], [0, '']);
    const [own = '', general = ''] = stdout.split('\nOptions:');
    assert.match(own, /^Parameters of tell, also available as -e name=value:$/m);
    assert.match(general, /--skip-tags/);
    assert.match(own, /^ {2}--node <value> +Which node\. \(required\)$/m);
    assert.match(own, /^ {2}--offline \[true\|false\] +While nothing runs\. \(default: false\)$/m);
    assert.match(own, /^ {2}--max-rounds <n> +How many rounds\. \(default: 3\)$/m);
    assert.match(own, /--mode <value> +How\. \(choices: "fast",\s+"safe"\)/);
    assert.match(
      own,
      /available only with -e:\n {2}-e limit=<n> {2}Called as one of ours\. \(default: 0\)$/m,
    );
    assert.doesNotMatch(stdout, /max_rounds|hush|--no-offline/);

    const plain = await place.run('plain.ts', '--help');
    assert.deepEqual(plain, await place.run('plain.ts', '-h'));
    assert.match(plain.stdout, /--skip-tags/);
    assert.doesNotMatch(plain.stdout, /Parameters/);
  });
});

describe('the options that parameters become @ci', () => {
  const playbook = defineParametricPlaybook({
    name: 'tell',
    params: {
      type: 'object',
      additionalProperties: false,
      required: ['node'],
      properties: {
        node: { type: 'string', description: 'Which node.' },
        offline: { type: 'boolean', description: 'While nothing runs.' },
        max_rounds: { type: 'integer', default: 3, description: 'How many rounds.' },
        mode: { type: 'string', enum: ['fast', 'safe'], description: 'How.' },
        ports: { type: 'array', items: { type: 'integer' }, description: 'Which ports.' },
        labels: {
          type: 'object',
          additionalProperties: { type: 'string' },
          default: {},
          description: 'What it is for.',
        },
        token: { type: 'string', format: 'secret', default: 'hush', description: 'A secret.' },
        no_wait: { type: 'boolean', description: 'Would be the opposite of wait.' },
        limit: { type: 'integer', description: 'Called as an option of the program.' },
      },
    },
    make: () => ({ plays: [] }),
  });
  const none: ExtraVars = { vars: {}, loose: new Set() };
  const programFor = (given = playbook) => {
    const program = new Command('ts-play').addOption(new Option('--limit <pattern>')).exitOverride();
    program.configureOutput({ writeErr: () => {} });
    program.configureHelp({ helpWidth: 200 });
    usePlaybookHelp(program, 'tell.ts', given, addParams(program, given));
    return program;
  };
  const read = (args: readonly string[], extra = none) => {
    const { vars, loose, flags } = withVars(
      extra,
      paramsIn(programFor().parse(args, { from: 'user' }), playbook),
      playbook,
    );
    return { vars: { ...vars }, loose: [...loose], flags: Object.fromEntries(flags ?? []) };
  };

  it('have values of the type in the schema', () => {
    assert.deepEqual(
      read(['--node', '1', '--offline', '--max-rounds=5', '--labels', '{"a": "b"}', '--mode=safe']).vars,
      { node: '1', offline: true, max_rounds: 5, labels: { a: 'b' }, mode: 'safe' },
    );
    assert.deepEqual(read(['--no-offline', '--max_rounds', '1', '--max_rounds', '2']).vars, {
      offline: false,
      max_rounds: 2,
    });
  });

  it('accept lists, item by item or as JSON', () => {
    for (const args of [
      ['--ports', '1', '--ports', '2'],
      ['--ports', '[1, 2]'],
    ])
      assert.deepEqual(read(args).vars, { ports: [1, 2] });
    assert.deepEqual(read(['--ports', '7']).vars, { ports: [7] });
  });

  it('replace the same variables of -e, and are the place of errors', () => {
    const extra = { vars: { node: 'e', max_rounds: '9' }, loose: new Set(['node', 'max_rounds']) };
    assert.deepEqual(read(['--max-rounds', '2'], extra), {
      vars: { node: 'e', max_rounds: 2 },
      loose: ['node'],
      flags: { max_rounds: '--max-rounds' },
    });
  });

  it('refuse other values', () => {
    assert.throws(() => read(['--offline=perhaps']), /It must be true or false/);
    assert.throws(() => read(['--mode', 'quick']), /Allowed choices are fast, safe/);
  });

  it('are in the help with their notes; others are listed for -e', () => {
    let help = '';
    programFor()
      .configureOutput({
        writeOut: (text) => {
          help += text;
        },
      })
      .outputHelp();
    const [, own = ''] = help.split(/^(?:Parameters of tell, also available as -e name=value|Options):$/m);
    assert.deepEqual(
      own
        .split('\n')
        .flatMap((line) => (line.trim() === '' ? [] : [line.trim().replaceAll(/ {2,}/g, ' | ')])),
      [
        '--node <value> | Which node. (required)',
        '--offline [true|false] | While nothing runs.',
        '--max-rounds <n> | How many rounds. (default: 3)',
        '--mode <value> | How. (choices: "fast", "safe")',
        '--ports <value> | Which ports. (repeatable)',
        '--labels <json> | What it is for. (default: {})',
        '--token <value> | A secret.',
        'Parameters of tell that are available only with -e:',
        '-e no_wait=<value> | Would be the opposite of wait.',
        '-e limit=<n> | Called as an option of the program.',
      ],
    );
  });
});
