import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';
import { Repository } from '../cli/init/repository.ts';
import { manual } from '../support/manual.ts';
import { pictureOf } from '../support/picture.ts';
import { onTerminal } from '../support/terminal.ts';
import { follow, writeFiles } from '../support/walkthrough.ts';

const PICTURE = join(packageRoot, 'docs/live.svg');
const TITLE = 'ts-play drift finds a manual edit, and a run corrects it';

describe('the output that the manual shows, on a terminal @ci', function () {
  this.timeout('3m');
  let place: Repository;
  beforeEach(() => {
    place = new Repository();
  });
  afterEach(() => place.dispose());

  const walkthrough = manual('start/first-playbook.md');
  const relocated = (text: string) =>
    text
      .replaceAll('/tmp/shop', place.path('shop'))
      .replaceAll('npx ts-play', place.commandLine().argv.join(' '));

  function type(line: string, variables: NodeJS.ProcessEnv = {}) {
    const { cwd, env } = place.commandLine().options;
    return onTerminal(line, { cwd, env: { ...env, TS_PLAY_UNDO: place.path('undo'), ...variables } });
  }
  const followPage = (page: string) => follow(relocated(page), place.folder, async (line) => type(line));

  it('is what the first playbook prints', async () => {
    assert.deepEqual(await followPage(walkthrough), [0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 2]);
  });

  it("is what the README's first example prints in the README's project", async () => {
    const [top = ''] = manual('../README.md').split(/^## /m);
    const [, setup = 'false'] = /^```sh\n(.*?)\n```/ms.exec(top) ?? [];
    const offline = setup
      .replace(/npx (--\S+ )+/, 'npx ')
      .replace('npm install', `mkdir node_modules && ln -s ${packageRoot} node_modules/ts-play`);
    const created = type(relocated(offline));
    assert.equal(created.code, 0, created.stdout);
    const codes = await follow(relocated(top), place.path('site'), async (line) => type(`cd site; ${line}`));
    assert.deepEqual(codes, [0]);
    assert.equal(readFileSync(place.path('shop/shop.conf'), 'utf8'), 'port = 8080\n');
  });

  it('is in docs/live.svg, which UPDATE_PICTURE=1 draws again', () => {
    writeFiles(relocated(walkthrough), place.folder);
    assert.equal(type(relocated('npx ts-play shop.ts -i inventory.yml')).code, 0);
    place.write({ 'shop/shop.conf': 'port = 9090\n' });
    const screen = [
      'npx ts-play drift shop.ts -i inventory.yml',
      'npx ts-play shop.ts -i inventory.yml --diff',
    ]
      .map(
        (line) => `\u001b[36m$ ${line}\u001b[39m\n${type(relocated(line), { NO_COLOR: undefined }).stdout}`,
      )
      .join('\n\n');
    const picture = pictureOf(screen.replaceAll(place.path('shop'), '/tmp/shop'), TITLE);
    if (process.env['UPDATE_PICTURE']) writeFileSync(PICTURE, picture);
    assert.equal(withoutDurations(readFileSync(PICTURE, 'utf8')), withoutDurations(picture));
  });
});

/** Only a slow role or task shows its duration in parentheses. */
function withoutDurations(picture: string): string {
  return picture.replaceAll(/\b[\d.]+ s\b/g, 'TIME').replaceAll(/ <tspan [^>]*>\(TIME\)<\/tspan>/g, '');
}
