import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { dirname } from 'node:path';
import { fold } from '../../lib/report/text/fold.ts';
import { Workplace } from './command.ts';

const SITE = `import { action, debug, definePlaybook, sh } from 'ts-play';
const tasks = [debug('own: ts-play undo'), action({ title: 'say', run: sh\`echo host: ts-play undo >&2; exit 1\` })];
export default definePlaybook({ plays: [{ name: 'p', hosts: 'all', tasks }] });
`;
const NPM = { npm_config_user_agent: 'npm/10.8.2 node/v20' };

describe('the commands that ts-play prints @ci', () => {
  let place: Workplace;
  before(() => {
    place = new Workplace({ typeCheck: false });
    place.write({
      'hosts.yml': 'all: { hosts: { here: { ansible_connection: local } } }\n',
      'my site.ts': SITE,
    });
    mkdirSync(place.path('node_modules/.bin'), { recursive: true });
    symlinkSync(place.commandLine().argv[1] ?? '', place.path('node_modules/.bin/ts-play'));
  });
  after(() => place.dispose());

  function output(variables: NodeJS.ProcessEnv, ...args: readonly string[]): Promise<string> {
    const { options } = place.commandLine();
    const env = {
      ...options.env,
      npm_config_user_agent: undefined,
      PATH: `${dirname(process.execPath)}:/usr/bin:/bin`,
      ...variables,
    };
    return new Promise((resolve) => {
      execFile(
        process.execPath,
        [place.path('node_modules/.bin/ts-play'), ...args],
        { ...options, env },
        (_, out, err) => resolve(out + err),
      );
    });
  }

  it('begin with what starts the same program again', async () => {
    const PATH = place.path('node_modules/.bin');
    for (const [env, start] of [
      [{ ...NPM, PATH }, 'npx ts-play'],
      [{ npm_config_user_agent: 'pnpm/9.0.0 npm/? node/v20', PATH }, 'pnpm exec ts-play'],
      [{ npm_config_user_agent: 'yarn/4.0.0 npm/? node/v20', PATH }, 'yarn ts-play'],
      [{ PATH }, 'ts-play'],
      [{}, 'npx ts-play'],
    ] as const) {
      const help = await output(env, '--help');
      assert.ok(help.startsWith(`Usage: ${start} PLAYBOOK`), help);
      assert.ok(
        help.includes(`\n  ${start} site.ts -i inventory.yml -l web  make the changes on the group web\n`),
        help,
      );
    }
  });

  it('begin the usage of a subcommand, and are not printed for the help of an option', async () => {
    assert.match(await output(NPM, 'help', 'vault'), /^Usage: npx ts-play vault /);
    assert.match(await output(NPM, 'help', '--limit'), /^--limit \(option of a run\)/);
  });

  it('name the inventory of the run', async () => {
    const site = (options: string) => `import { action, definePlaybook, sh } from 'ts-play';
const tasks = [action({ title: 'in ${place.folder}', run: sh\`true\` }, ${options})];
export default definePlaybook({ plays: [{ name: 'p', hosts: 'all', tasks }] });`;
    place.write({ 'my hosts.yml': readFileSync(place.path('hosts.yml'), 'utf8') });
    let text = '';
    for (const options of [`{ notify: { name: '${place.folder}', script: sh\`exit 7\` } }`, '{}']) {
      place.write({ 'pending.mjs': site(options) });
      text = await output(NPM, 'pending.mjs', '-i', 'my hosts.yml');
    }
    const [, words = ''] = /npx ts-play (pending-handlers .*) -i 'my hosts.yml', or/.exec(text) ?? [];
    assert.ok(words, text);
    const args = words.replace('--run', '--drop').split(' ');
    assert.match(await output(NPM, ...args, '-i', 'my hosts.yml'), /changed: drop/);
  });

  it('quote their arguments', async () => {
    assert.match(await output(NPM, 'lint', 'my site.ts'), /npx ts-play lint 'my site.ts'/);
  });

  it('leave the text of users and hosts as it is', async () => {
    const text = await output(NPM, 'my site.ts', '-i', 'hosts.yml');
    assert.match(text, /own: ts-play undo[\s\S]*host: ts-play undo/);
  });

  it('leave files and scripts as they are', async () => {
    await output(NPM, 'init', 'new');
    const { scripts } = JSON.parse(readFileSync(place.path('new/package.json'), 'utf8'));
    assert.equal(scripts.types, 'ts-play types');
    assert.doesNotMatch(JSON.stringify(scripts) + (await output(NPM, 'completion', 'fish')), /npx/);
  });

  it('are not broken across the lines of a terminal', () => {
    const command = 'npx ts-play start-cluster.ts -i inventory.yml --rejoin mq1';
    assert.equal(fold(`next: run ${command}, then wait`, 40), `next: run\n    ${command},\n    then wait`);
  });
});
