import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { completeCommand } from '../../lib/cli/commands/complete.ts';
import { wordsOf } from '../../lib/cli/completion/words.ts';
import { packageRoot } from '../../lib/util/package.ts';
import { Workplace } from './command.ts';
import { outputOf } from './in-process.ts';

const PLAYBOOK = `import { defineParametricPlaybook, defineRole, file } from 'ts-play';
const mark = defineRole({
  name: 'mark', description: 'a mark', prefix: 'mark_',
  vars: { type: 'object', additionalProperties: false, properties: { mark_text: { type: 'string', default: '', description: 'It.' } } },
  steps: [() => () => [file({ path: '/etc/mark' }, { tags: ['files'] })]],
});
export default defineParametricPlaybook({
  name: 'site',
  params: { type: 'object', additionalProperties: false, properties: { dry_run: { type: 'boolean', description: 'Only look.' } } },
  make: () => ({ plays: [{ name: 'marks', hosts: 'web', roles: [mark({}, { tags: ['marks'] })] }] }),
});
`;

/** Where the shells are: installed, or unpacked for the specs (see get-shells.mjs). */
const SHELL_FOLDERS = ['/usr/bin', '/bin', process.env['TS_PLAY_SHELLS'] ?? []].flat();

describe('wordsOf @ci', () => {
  it('splits a command line like a shell, also with an open quotation', () => {
    assert.deepEqual(wordsOf(' ts-play  a\\ b \'c d\'e "f\\"g" '), ['ts-play', 'a b', 'c de', 'f"g', '']);
    assert.deepEqual(wordsOf("ts-play -l 'web:!e"), ['ts-play', '-l', 'web:!e']);
    assert.deepEqual(wordsOf(''), ['']);
  });
});

describe('completion @ci', () => {
  const place = new Workplace();
  before(() => {
    place.write({
      'site.ts': PLAYBOOK,
      'helper.ts': 'export const a = 1;\n',
      'inventory.yml': 'web: { hosts: { web1: , web2: } }\ndb: { hosts: { db1: } }\n',
    });
    mkdirSync(place.path('playbooks'));
  });
  after(() => place.dispose());

  const complete = async (line: string) => {
    const output = await outputOf(place, completeCommand, `ts-play ${line}`);
    return output
      .split('\n')
      .filter(Boolean)
      .map((each) => each.split('\t')[0]);
  };

  it('suggests commands, playbooks and folders first', async () => {
    const words = await complete('');
    for (const word of ['lab', 'inventory', 'completion', 'site.ts', 'playbooks/'])
      assert.ok(words.includes(word), word);
    assert.ok(!['helper.ts', 'complete', 'help'].some((word) => words.includes(word)));
  });

  it('suggests options, also the parameters of the playbook', async () => {
    assert.deepEqual(await complete('--sy'), ['--syntax-check']);
    assert.deepEqual(await complete('site.ts --d'), ['--diff', '--diff-scripts', '--dry-run']);
    assert.deepEqual(await complete('lab up --im'), ['--image']);
  });

  it('suggests the values of options: hosts, groups, roles, tags, files, choices', async () => {
    assert.deepEqual(await complete('site.ts -i inventory.yml -l w'), ['web', 'web1', 'web2']);
    assert.deepEqual(await complete("site.ts -l 'web:!d"), ['web:!db', 'web:!db1']);
    assert.deepEqual(await complete('site.ts --limit=d'), ['--limit=db', '--limit=db1']);
    assert.deepEqual(await complete('site.ts --role '), ['mark']);
    assert.deepEqual(await complete('site.ts -t files,m'), ['files,marks']);
    assert.deepEqual(await complete('site.ts -i inv'), ['inventory.yml']);
    assert.deepEqual(await complete('site.ts -e m'), ['mark_text=']);
    assert.deepEqual(await complete('site.ts --output j'), ['json']);
  });

  it('suggests subcommands and arguments with choices', async () => {
    assert.deepEqual(await complete('lab st'), ['status', 'start']);
    assert.deepEqual(await complete('completion z'), ['zsh']);
  });

  it('suggests nothing after a mistake', async () => {
    assert.deepEqual(await complete('nope.ts --role '), []);
    assert.deepEqual(await complete('site.ts --nope '), []);
  });

  // The word to complete, and the arguments that the shell then passes.
  const typed = 'ts-play sit\t--synt\t-l web:!d\t1 --role m\t';
  const expected = ['site.ts', '--syntax-check', '-l', 'web:!db1', '--role', 'mark'];

  for (const [shell, ...args] of [
    ['bash', '--norc', '--noprofile', '-i'],
    ['zsh', '-f', '-i'],
    ['fish', '--no-config', '-i'],
  ] as const) {
    it(`works in a real ${shell}`, async function () {
      if (!SHELL_FOLDERS.some((folder) => existsSync(join(folder, shell)))) return this.skip();
      const bin = place.path('bin');
      mkdirSync(bin, { recursive: true });
      const log = place.path(`${shell}.log`);
      // Records its arguments, unless the shell asks for suggestions.
      const real = `exec ${process.execPath} ${join(packageRoot, 'lib/bin.mjs')} "$@"`;
      writeFileSync(
        join(bin, 'ts-play'),
        `#!/bin/sh\ncase $1 in comple*) ${real} ;; esac\nprintf '%s\\n' "$@" >${log}.part\nmv ${log}.part ${log}\n`,
      );
      chmodSync(join(bin, 'ts-play'), 0o755);
      const { options } = place.commandLine();
      const env = {
        ...options.env,
        PATH: [bin, process.env['PATH'], ...SHELL_FOLDERS].join(':'),
        TERM: 'dumb',
        HOME: place.folder,
      };
      // `script` gives the shell a terminal.
      const terminal = spawn('/usr/bin/script', ['-qec', [shell, ...args].join(' '), '/dev/null'], {
        ...options,
        env,
      });
      try {
        await prepare(terminal, shell);
        terminal.stdin.write(`${typed}\n`);
        for (let tries = 0; !existsSync(log) && tries < 500; tries += 1) await sleep(50);
        assert.ok(existsSync(log), 'the command did not run');
        assert.deepEqual(readFileSync(log, 'utf8').trimEnd().split('\n'), expected);
      } finally {
        terminal.kill('SIGKILL');
      }
    });
  }

  /** Loads the completion script, and waits until the shell is ready. */
  async function prepare(terminal: ChildProcess, shell: string): Promise<void> {
    const load = {
      bash: 'set +H; eval "$(ts-play completion bash)"',
      zsh: 'setopt nobanghist; autoload -U compinit; compinit -u -D; eval "$(ts-play completion zsh)"',
      fish: 'ts-play completion fish | source',
    }[shell];
    let output = '';
    terminal.stdout?.on('data', (chunk: Buffer) => {
      output += chunk.toString();
    });
    terminal.stdin?.write(`${load}; echo rea''dy\n`);
    for (let tries = 0; !output.includes('ready') && tries < 500; tries += 1) await sleep(50);
    assert.match(output, /ready/);
  }
});
