import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { execPlaybook } from '../../lib/adhoc/index.ts';
import {
  action,
  block,
  commandSecret,
  decryptVault,
  encryptVault,
  file,
  formatError,
  lintPlaybook,
  loadInventory,
  type Play,
  type PlayError,
  parseInventory,
  prepare,
  type RunOptions,
  run,
  Secret,
  secret,
  sh,
} from '../../lib/index.ts';
import { Workplace } from '../cli/command.ts';

describe('runs in one process @ci', () => {
  let place: Workplace;
  beforeEach(() => {
    place = new Workplace();
  });
  afterEach(() => place.dispose());

  const hosts = (vars = '') =>
    `all:\n  hosts:\n    here:\n  vars:\n    ansible_connection: local\n    ${vars}\n`;
  const inventory = parseInventory(hosts(), 'hosts.yml');
  const playbookOf = (tasks: NonNullable<Play['tasks']>) => ({ plays: [{ name: 'p', hosts: 'all', tasks }] });
  const read = (name: string) => readFileSync(place.path(name), 'utf8');
  const write = (name: string, content: unknown) =>
    file({ path: place.path(name), content: content instanceof Secret ? content : String(content) });
  const show = (name: string) => action({ title: 'show', run: sh`cat ${place.path(name)}; echo` });
  async function output(
    tasks: NonNullable<Play['tasks']>,
    options: Partial<RunOptions> = {},
  ): Promise<string> {
    const lines: string[] = [];
    const { errors } = await run(playbookOf(tasks), {
      inventory,
      ...options,
      onEvent: (event) => event.type === 'output' && lines.push(event.line),
    });
    assert.deepEqual(errors, []);
    return lines.join(' ');
  }

  it('deploy a rotated secret and an edited source with the same tasks, and hide the secret each time', async () => {
    place.write({ pw: 'initial', source: 'initial' });
    const password = commandSecret(`cat ${place.path('pw')}`);
    const tasks = [
      show('pw'),
      ...block({
        tasks: [write('a', password)],
        always: [file({ path: place.path('b'), source: place.path('source') })],
      }),
      action({ title: 'script', run: sh`printf %s ${password} >${place.path('c')}` }),
    ];
    for (const value of ["it's one", "it's one", "it's two"]) {
      place.write({ pw: value, source: value.toUpperCase() });
      assert.equal(await output(tasks), '***');
      assert.deepEqual(['a', 'b', 'c'].map(read), [value, value.toUpperCase(), value]);
    }
    rmSync(place.path('source'));
    await assert.rejects(output(tasks.slice(1)), { kind: 'input', message: /can't read .*source/ });
  });

  it('hide the secret of a handler that does not run', async () => {
    place.write({ a: 'tok-123456' });
    const notify = { name: 'login', script: sh`: ${secret('tok-123456')}` };
    assert.equal(
      await output([file({ path: place.path('b'), state: 'absent' }, { notify }), show('a')]),
      '***',
    );
  });

  it('evaluate the templates of an inventory again, also after a failure', async () => {
    const shared = parseInventory(
      hosts('pw: !secret-command cat pw\n    url: "u:{{ pw }}@h"'),
      place.path('hosts.yml'),
    );
    const deploy = () => output(({ vars }) => [write('a', vars['url']), show('pw')], { inventory: shared });
    await assert.rejects(deploy(), /command for a secret failed/);
    for (const pw of ['first', 'first', 'second']) {
      place.write({ pw });
      assert.equal(await deploy(), '***');
      assert.equal(read('a'), `u:${pw}@h`);
    }
  });

  it('have their own vault passwords and secrets at the same time', async () => {
    place.write({ both: 'apple berry' });
    const deploy = async (name: string) => {
      const vault = { passwords: [`key of ${name.length}${name[0]}`] };
      const text = await encryptVault(name, vault);
      assert.equal((await decryptVault(text, vault)).reveal(), name);
      place.write({ [`${name}.yml`]: hosts(`pw: !vault ${JSON.stringify(text)}`) });
      const own = await loadInventory(place.path(`${name}.yml`), { vault });
      const tasks: Play['tasks'] = ({ vars }) => [write(name, vars['pw']), show('both')];
      const [shown] = await Promise.all([
        output(tasks, { inventory: own }),
        assert.rejects(
          output(tasks, { inventory: own, vault: { passwords: ['wrong'] } }),
          /no vault password decrypts/,
        ),
      ]);
      return [shown, read(name)];
    };
    assert.deepEqual(await Promise.all(['apple', 'berry'].map(deploy)), [
      ['*** berry', 'apple'],
      ['apple ***', 'berry'],
    ]);
    await assert.rejects(encryptVault('x', { passwords: ['a', 'b'] }), /needs one vault password/);
  });

  it('refuse wrong options before they change anything', async () => {
    for (const [options, message] of [
      [{ dryRun: true }, /no option dryRun[\s\S]*check: true/],
      [{ limt: 'x', forks: 0 }, /mean .?limit[\s\S]*forks .* positive/],
      [{ check: 'false' }, /true or false/],
      [{ extraVars: { v: 1 } }, /parseExtraVars/],
      [{ inventory: undefined }, /loadInventory/],
      [{ vault: { password: 'x' } }, /mean .?passwords/],
    ] as const)
      await assert.rejects(output([write('a', '')], options as object), (error: PlayError) =>
        message.test(formatError(error)),
      );
    await assert.rejects(
      run(execPlaybook('all', ['touch', place.path('a')]), { inventory, check: true }),
      /no check mode/,
    );
    assert.equal(existsSync(place.path('a')), false);
  });

  it('make the same checks as prepare and lint', async () => {
    const unknown = parseInventory(hosts().replace('local', 'nosuch'), 'hosts.yml');
    for (const check of [run, prepare, lintPlaybook]) {
      await assert.rejects(check(playbookOf([show('a')]), { inventory: unknown }), /nosuch/);
      await assert.rejects(check(playbookOf([write('a', 1), write('a', 2)]), { inventory }), /in play "p"/);
    }
  });

  it('throw errors without their secrets', async () => {
    const tasks = () => assert.fail(`bad ${secret('tok-123456').reveal()}`);
    await assert.rejects(prepare(playbookOf(tasks), { inventory }), {
      message: 'bad ***',
      cause: new Error('bad ***'),
    });
  });

  it('say why they failed', async () => {
    const why = async (play: Partial<Play>, options: Partial<RunOptions> = {}) =>
      JSON.stringify(
        (await run({ plays: [{ name: 'p', hosts: 'all', ...play }] }, { inventory, ...options })).errors,
      );
    assert.match(await why({ gates: [{ name: 'calm', check: async () => ['a storm'] }] }), /calm.*a storm/);
    assert.match(await why({ tasks: [show('gone')] }), /"host":"here","task":"show"/);
    assert.match(await why({ tasks: [write('a', '')] }, { drift: true }), /not in their wanted state/);
    assert.match(await why({ tasks: [show('a')] }, { startAtTask: 'nosuch' }), /nosuch/);
    assert.match(await why({ tasks: [show('a')] }, { signal: AbortSignal.abort() }), /interrupted/);
  });

  for (const type of ['run', 'output', 'recap'])
    it(`report a listener that throws for the event ${type}`, async () => {
      place.write({ a: 'text' });
      const { exitCode, errors } = await run(playbookOf([show('a')]), {
        inventory,
        onEvent: (event) => assert.ok(event.type !== type, 'my bug'),
      });
      assert.equal(exitCode, 250);
      assert.deepEqual(
        errors.map(({ what, why }) => [what, why]),
        [[`the onEvent listener threw an error for the event "${type}"`, 'my bug']],
      );
    });
});
