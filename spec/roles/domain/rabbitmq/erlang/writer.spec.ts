import assert from 'node:assert/strict';
import { lines, type Script, sh } from '../../../../../lib/index.ts';
import { writer } from '../../../../../roles/domain/rabbitmq/erlang/writer.ts';
import { HOSTILE, inEveryShell } from '../../../../support/sandbox.ts';
import { callsIn } from '../calls.ts';

const NAMES = ['-case', '--help', '--', '-n', 'a=b', ...HOSTILE.filter((text) => text !== '')];

inEveryShell("the writer's commands", (box) => {
  /** The options and the values that a tool reads: up to `--`, a word that begins with a dash is an option. */
  async function parsed(script: Script) {
    assert.equal((await box().run(script, { setE: true })).code, 0);
    const call = box()
      .calls()
      .findLast(([name]) => name === 'runuser');
    const words = call?.slice(7) ?? [];
    const end = words.includes('--') ? words.indexOf('--') : words.length;
    const isOption = (word: string) => /^-./s.test(word);
    return {
      options: words.slice(0, end).filter(isOption),
      values: [...words.slice(0, end).filter((word) => !isOption(word)), ...words.slice(end + 1)],
    };
  }
  beforeEach(() => box().standIn('runuser'));

  it('start no tool to wait for a broker that has booted', async () => {
    box().standIn('runuser', 'exit 75');
    for (const [state, code] of [
      ['running', 0],
      ['booting', 75],
      ['idle', 75],
    ] as const) {
      box().standIn('erl_call', `echo '{ok, "TSPLAY=${state}:END"}'`);
      assert.equal((await box().run(lines(writer.awaitStartup(5), sh`:`), { setE: true })).code, code, state);
    }
  });

  it('repeat a drain once after exit code 69', async () => {
    box().standIn('runuser', '[ -e @ROOT@/tried ] || { : >@ROOT@/tried; exit 69; }');
    assert.equal((await box().run(writer.drain(), { setE: true })).code, 0);
    for (const code of [69, 1]) {
      box().standIn('runuser', `exit ${code}`);
      assert.equal((await box().run(lines(writer.drain(), sh`:`), { setE: true })).code, code);
    }
  });

  it('take no name of a queue or a virtual host for an option', async () => {
    for (const name of NAMES)
      assert.deepEqual(await parsed(writer.addMember({ type: 'quorum', vhost: name, name }, 'rabbit@a')), {
        options: [`--vhost=${name}`],
        values: [name, 'rabbit@a'],
      });
  });

  it('take no name of a node, a plugin or a flag for an option', async () => {
    const node = '-x@a';
    const cases: readonly (readonly [Script, readonly string[], readonly string[]])[] = [
      [writer.join(node, 'ram'), ['--ram'], [node]],
      [writer.join(node, 'disc'), [], [node]],
      [writer.forget(node, { on: '-y@a' }), ['--node=-y@a'], [node]],
      [writer.forget(node, { offline: true }), ['--offline'], [node]],
      [writer.awaitStartup(5, node), ['--timeout=5', `--node=${node}`], []],
      [writer.enablePluginsByTool(['a', '--all'], true), [], ['a', '--all']],
      [writer.enableFeatureFlag('--opt-in'), [], ['--opt-in']],
      [writer.exportDefinitions(), [], ['-']],
    ];
    for (const [script, options, values] of cases)
      assert.deepEqual(await parsed(script), { options, values });
  });
});

describe("the writer's calls of a running broker", () => {
  it('have names as data', () => {
    for (const name of NAMES) {
      assert.deepEqual(callsIn(writer.setClusterName(name)), [['edits:set_cluster_name', name]]);
      assert.deepEqual(callsIn(writer.clearPolicy('policy', name, name)), [
        ['edits:clear_policy', 'policy', name, name],
      ]);
    }
  });

  it('have a secret only where the plans of earlier releases have one', () => {
    const policy = { vhost: '/', name: 'p', pattern: '^', applyTo: 'all', priority: 0, definition: {} };
    const open = [
      writer.setPolicy('policy', policy),
      writer.clearPolicy('policy', '/', 'p'),
      writer.setClusterName('c'),
      writer.setDefaultQueueType('/', 'quorum'),
      writer.enablePlugins(['p']),
    ];
    for (const script of open) assert.deepEqual(script.secrets, []);
    for (const script of [
      writer.edit([]),
      writer.disablePlugins(['p']),
      writer.removeMembers([], 'rabbit@a'),
    ])
      assert.notDeepEqual(script.secrets, []);
  });
});
