import assert from 'node:assert/strict';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { Workplace } from '../../cli/command.ts';

describe('a command that follows an earlier run @ci', function () {
  this.timeout(120_000);
  let place: Workplace;
  beforeEach(() => {
    place = new Workplace({ typeCheck: false, inProcess: true });
  });
  afterEach(() => place.dispose());

  /** `log(word)` is an action that fails while the file `broken` contains the word. */
  function write(plays: string, broken = ''): void {
    place.write({
      broken,
      'hosts.yml': 'all: { vars: { ansible_connection: local }, hosts: { a: , b: , c: } }',
      'ts-play.config.mjs': `export default { inventory: 'hosts.yml' };`,
      'site.mjs': `import { action, block, command, definePlaybook, file, sh, withResult } from 'ts-play';
const at = (name) => '${place.folder}/' + name;
const log = (word, options) => action({ title: word, run: sh\`echo \${word} >>\${at('log')}; ! grep -qx \${word} \${at('broken')}\` }, options);
export default definePlaybook({ plays: [${plays}] });`,
    });
  }
  let output = '';
  /** The exit code, and the actions that have run. */
  async function run(...args: readonly string[]): Promise<string> {
    place.write({ log: '' });
    const { code, stdout, stderr } = await place.run(...args);
    output = (stdout + stderr).replaceAll(/\s+/g, ' ');
    return `${code} ${readFileSync(place.path('log'), 'utf8').replaceAll('\n', ' ')}`.trim();
  }
  const repair = () => place.write({ broken: '' });

  describe('with serial', () => {
    const rolling = (more = '') =>
      `{ name: 'p', hosts: 'all', serial: 1, ${more} tasks: ({ name }) => [log(name)] }`;

    it('begins with the failed host until that host has succeeded', async () => {
      write(rolling(), 'b');
      assert.equal(await run('site.mjs'), '2 a b');
      assert.equal(await run('site.mjs', '--check'), '0');
      assert.equal(await run('site.mjs', '-l', 'c'), '0 c');
      assert.equal(await run('site.mjs'), '2 b');
      repair();
      assert.equal(await run('site.mjs'), '0 b a c');
      assert.match(output, /play "p" changes its order, and begins with b, where it last failed/);
      assert.equal(await run('site.mjs'), '0 a b c');
      assert.doesNotMatch(output, /warning/);
    });

    for (const name of ['q', 'p']) {
      const other = `{ name: '${name}', hosts: 'b', tasks: [log('other')] }`;
      for (const [place, plays, expected] of [
        ['later', `${rolling()}, ${other}`, '0 a b c other'],
        ['earlier', `${other}, ${rolling()}`, '0 other a b c'],
      ] as const)
        it(`keeps the order after a failure in the ${place} play "${name}"`, async () => {
          write(plays, 'other');
          assert.match(await run('site.mjs'), /^2/);
          repair();
          assert.equal(await run('site.mjs'), expected);
          assert.doesNotMatch(output, /warning/);
        });
    }

    it('forgets a failure when the host finishes that play, and only then', async () => {
      write(
        `{ name: 'o', hosts: 'b', tasks: [log('o')] }, ${rolling()}, { name: 'q', hosts: 'b', tasks: [log('q')] }`,
        'b',
      );
      assert.equal(await run('site.mjs'), '2 o a b');
      place.write({ broken: 'o' });
      assert.match(await run('site.mjs'), /^2 o/);
      place.write({ broken: 'q' });
      assert.equal(await run('site.mjs'), '2 o b a c q');
      assert.equal(await run('site.mjs'), '2 o a b c q');
    });

    it('says that a plan begins with the failed host', async () => {
      write(rolling(), 'b');
      await run('site.mjs');
      repair();
      await run('plan', 'site.mjs', '-o', 'plan.json');
      assert.match(output, /begins with b, where it last failed/);
      assert.equal(await run('apply', 'plan.json'), '0 b a c');
      assert.match(output, /begins with b, as in the plan/);
    });

    it('remembers the failed host after a run of other tags', async () => {
      write(rolling().replace('[log(name)]', "[log(name), log('motd', { tags: ['motd'] })]"), 'b');
      await run('site.mjs');
      assert.equal(await run('site.mjs', '--tags', 'motd'), '0 motd motd motd');
      assert.equal(await run('site.mjs'), '2 b');
    });

    it('lets the failed host run an action with once, unless the others get its result', async () => {
      const key = "log('key', { once: true })";
      write(rolling().replace('[log', `[${key}, log`), 'b');
      assert.deepEqual([await run('site.mjs'), await run('site.mjs')], ['2 key a b', '2 key b']);
      assert.match(output, /usually on a/);
      place.write({
        'site.mjs': readFileSync(place.path('site.mjs'), 'utf8').replace(
          key,
          `withResult(${key}, () => [], { shared: true })`,
        ),
      });
      assert.equal(await run('site.mjs'), '2');
    });

    it('does not give the failed host the state that a task with once has made on the first host', async () => {
      const primary = "file({ path: at('primary-' + name), content: '' }, { once: true })";
      write(
        rolling().replace('[log(name)]', `[file({ path: at(name), content: '' }), ${primary}, log(name)]`),
        'b',
      );
      assert.equal(await run('site.mjs'), '2 a b');
      repair();
      rmSync(place.path('b'));
      assert.equal(await run('site.mjs'), '2');
      assert.match(output, /usually on a, but b goes first/);
      assert.throws(() => rmSync(place.path('primary-b')), /ENOENT/);
    });

    it('keeps the order with the declaration, without a warning', async () => {
      write(rolling("allow: ['failed-host-later'],"), 'b');
      await run('site.mjs');
      assert.equal(await run('site.mjs'), '2 a b');
      assert.doesNotMatch(output, /failed-host-later|host-order/);
    });
  });

  describe('apply', () => {
    const deploy = (task = "log('migrate', { once: true })", more = '') =>
      `{ name: 'p', hosts: 'all', throttle: 1, ${more} tasks: ({ name }) => [file({ path: at(name), content: '2' }), ${task}, log(name)] }`;
    const token = `action({ title: 'token', run: sh\`echo token >>\${at('log')}; echo $$\` }, { once: true })`;
    const plan = () => run('plan', 'site.mjs', '-o', 'plan.json');

    it('runs a task with once only in the stage of its host', async () => {
      write(deploy());
      await plan();
      assert.equal(await run('apply', 'plan.json', '-l', '!a'), '2');
      assert.throws(() => rmSync(place.path('c')), /ENOENT/);
      assert.equal(await run('apply', 'plan.json', '-l', 'a'), '0 migrate a');
      assert.equal(await run('apply', 'plan.json', '-l', '!a'), '0 b c');
    });

    it('does not repeat a task with once that the plan could not list', async () => {
      write(deploy("withResult(log('ask'), () => [log('migrate', { once: true })])"));
      await plan();
      assert.equal(await run('apply', 'plan.json', '-l', 'b'), '0 ask migrate b');
      assert.equal(await run('apply', 'plan.json', '-l', '!b'), '0 ask a ask c');
    });

    it('keeps the shuffled order of the plan', async () => {
      write(deploy(undefined, "order: 'shuffle',"));
      await plan();
      const [, hosts = ''] =
        /"hosts":\s*(\[[^\]]*\])/.exec(readFileSync(place.path('plan.json'), 'utf8')) ?? [];
      assert.equal(await run('apply', 'plan.json'), `0 migrate ${JSON.parse(hosts).join(' ')}`);
    });

    it('gives a shared result to later stages, and refuses them if it is lost', async () => {
      write(deploy(`withResult(${token}, ({ stdout }) => [log('t' + stdout)], { shared: true })`));
      await plan();
      const [, value] = /^0 token (t\d+) a$/.exec(await run('apply', 'plan.json', '-l', 'a')) ?? [];
      assert.equal(await run('apply', 'plan.json', '-l', 'b'), `0 ${value} b`);
      for (const name of readdirSync(place.folder, { recursive: true, encoding: 'utf8' }))
        if (name.endsWith('.results.v1')) {
          assert.doesNotMatch(readFileSync(place.path(name), 'latin1'), /stdout/);
          place.write({ [name]: 'damaged' });
        }
      assert.equal(await run('apply', 'plan.json', '-l', 'c'), '2');
      assert.match(output, /the shared result of "token" is not available/);
    });

    it('gives a shared result to each resumed run', async () => {
      write(
        deploy(`withResult(${token}, ({ stdout }) => [log('t' + stdout)], { shared: true })`, 'serial: 1,'),
        'a',
      );
      const [, value] = /^2 token (t\d+) a$/.exec(await run('site.mjs')) ?? [];
      place.write({ broken: 'b' });
      assert.equal(await run('resume'), `2 ${value} a ${value} b`);
      repair();
      assert.equal(await run('resume'), `0 ${value} b ${value} c`);
    });
  });

  describe('resume, after a play with always', () => {
    const [on, off] = [
      "file({ path: at('flag'), content: 'on' })",
      "file({ path: at('flag'), state: 'absent' })",
    ];
    const probe = `action({ title: 'probe', run: sh\`! grep -qs on \${at('flag')} || echo protected >>\${at('log')}\` })`;
    for (const [title, begin, end, more, expected] of [
      ['repeats only the play whose state it has reverted', on, off, '', '0 protected migrate'],
      [
        'does so when the content of a file was replaced',
        on,
        on.replace("'on'", "'no'"),
        '',
        '0 protected migrate',
      ],
      ['repeats the plays that it names', "log('on')", "log('off')", "reverts: ['on'],", '0 on migrate off'],
      ['repeats no play if it names none', on, off, 'reverts: [],', '0 migrate'],
      ['repeats no play if it has changed nothing', "log('on')", off, '', '0 migrate'],
      ['is refused if it has run an action', "log('on')", "log('off')", '', '1'],
      ['is refused if the reverted play has run an action', `${on}, log('on')`, off, '', '1'],
    ] as const)
      it(title, async () => {
        const plays = { backup: "log('backup')", on: begin, migrate: `${probe}, log('migrate')` };
        const first = Object.entries(plays).map(
          ([name, tasks]) => `{ name: '${name}', hosts: 'a', tasks: [${tasks}] }`,
        );
        write(`${first}, { name: 'off', hosts: 'a', always: true, ${more} tasks: [${end}] }`, 'migrate');
        await run('site.mjs');
        repair();
        assert.equal(await run('resume'), expected, output);
        assert.equal(output.includes('reverts: []'), /refused/.test(title));
      });

    it('rejects the name of an unknown play', async () => {
      write("{ name: 'off', hosts: 'a', always: true, reverts: ['onn'], tasks: [log('off')] }");
      assert.equal(await run('site.mjs'), '1');
      assert.match(output, /play "off" cannot revert "onn"/);
    });
  });

  const migrate = "log('migrate', { once: true })";
  for (const [title, task, more, expected] of [
    ['skips it', migrate, '', '0 a'],
    ['repeats it with the declaration', migrate, "allow: ['repeated-once'],", '0 migrate a'],
    ['repeats it after the undo of its play', migrate, "undo: [log('revert')],", '0 migrate a'],
    ['refuses if its result is needed', `withResult(${migrate}, () => [])`, '', '2'],
    [
      'refuses if a cleanup may have reverted it',
      `block({ tasks: [${migrate}], always: [file({ path: at('f'), content: '' })] })`,
      '',
      '2',
    ],
  ] as const)
    it(`resumes a role whose task with once has succeeded, and ${title}`, async () => {
      write(`{ name: 'p', hosts: 'a', ${more} tasks: [${task}, log('a')] }`, 'a');
      await run('site.mjs');
      if (title === 'skips it') assert.equal(await run('resume'), '2 a');
      repair();
      assert.equal(await run('resume'), expected, output);
      assert.equal(/repeated-once|skipped as finished/.test(output), /refuses/.test(title), output);
    });

  it('keeps what an earlier run wrote from the output of a guarded command', async () => {
    const create = `command({ run: sh\`echo 7 | tee \${at('id')}\`, creates: at('id') }, { once: true })`;
    write(
      `{ name: 'p', hosts: 'all', tasks: ({ name }) => [withResult(${create}, ({ stdout }) => [file({ path: at(name), content: stdout })], { shared: true })] }`,
    );
    assert.deepEqual([await run('site.mjs'), await run('site.mjs')], ['0', '2']);
    assert.deepEqual(
      ['a', 'c'].map((name) => readFileSync(place.path(name), 'utf8')),
      ['7', '7'],
    );
  });

  it('does not advise repeating a task with once whose host is missing', async () => {
    write(
      "{ name: 'p', hosts: 'all', tasks: ({ name }) => [log('migrate', { once: true }), log(name)] }",
      'c',
    );
    await run('site.mjs');
    repair();
    assert.equal(await run('site.mjs', '--resume', '1', '-l', '!a'), '0 c');
    assert.doesNotMatch(output, /skipped as finished/);
  });
});
