import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { packageRoot } from '../../lib/util/package.ts';

const here = join(packageRoot, 'spec/transcripts');
const output = join(packageRoot, '.ts-play/transcripts');
const recorded = (name: string) => join(here, 'recorded', `${name}.txt`);
const played = (name: string, kind = '') => join(output, `${name}${kind}.txt`);
const update = process.env['UPDATE_TRANSCRIPTS'];

/** Plays cases in a process of their own, which runs the source and has none of the specs' settings. */
async function play(names: readonly string[], ...flags: readonly string[]): Promise<void> {
  mkdirSync(output, { recursive: true });
  for (const name of names) rmSync(played(name), { force: true });
  await promisify(execFile)(process.execPath, [join(here, 'player/main.ts'), ...flags, output, ...names], {
    env: { PATH: '/usr/sbin:/usr/bin:/sbin:/bin', TZ: 'UTC' },
  });
}

/** Why a case has stopped early. */
const errorOf = (name: string) => /^! .*/m.exec(readFileSync(played(name), 'utf8'))?.[0];

/** The first line that differs, with the heading of its run. */
function difference(name: string): string | undefined {
  const [expected = [], actual = []] = [recorded(name), played(name)].map((path) =>
    readFileSync(path, 'utf8').split('\n'),
  );
  const at = expected.findIndex((line, index) => line !== actual[index]);
  if (at < 0 && expected.length === actual.length) return undefined;
  return [
    `${recorded(name)}:${at + 1} differs, after "${expected.slice(0, at).findLast((line) => line.startsWith('#'))}"`,
    `recorded: ${expected[at]}`,
    `now:      ${actual[at]}`,
    `all lines: diff ${recorded(name)} ${played(name)}`,
    `whole scripts, against the last pass in this clone: diff ${played(name, '.passed')} ${played(name, '.full')}`,
  ].join('\n');
}

describe('transcripts', () => {
  const names = readdirSync(join(here, 'recorded')).map((file) => basename(file, '.txt'));

  before(async function () {
    // Without a build, the shipped roles lack these files.
    if (!existsSync(join(packageRoot, 'dist/bundle/erlang')))
      (await import(join(packageRoot, 'lib/launch/erlang.mjs'))).bundleErlang(packageRoot);
    if (!update) return play(names);
    this.timeout(0);
    const renewed = update === '1' ? [] : update.split(',');
    const keep = (list: readonly string[]) => {
      for (const name of list) if (errorOf(name) === undefined) copyFileSync(played(name), recorded(name));
    };
    if (renewed.length > 0) await play(renewed, '--record');
    keep(renewed);
    await play(names);
    keep(names);
  });

  for (const name of names)
    it(`${name} has the recorded scripts and events`, () => {
      const fault = [difference(name), errorOf(name)].filter(Boolean).join('\n');
      if (fault !== '') assert.fail(fault);
      copyFileSync(played(name, '.full'), played(name, '.passed'));
    });

  it('has one for each task type', () => {
    const pages = ['tasks', 'postgres'].map((name) =>
      readFileSync(join(packageRoot, `docs/reference/${name}.md`), 'utf8'),
    );
    const types = pages.join('').match(/(?<=^## )[a-z]\w+$/gm) ?? [];
    const text = names.map((name) => readFileSync(recorded(name), 'utf8')).join('');
    const roles = new Set<string>(text.match(/(?<=^ {2}task \{"id":"[^"]+","play":"web","role":")\w+/gm));
    assert.ok(types.length > 50, 'the reference no longer has a heading for each task type');
    // postgresRows is a fact.
    assert.deepEqual(
      types.filter((type) => !roles.has(type)),
      ['postgresRows'],
    );
  });

  it('has one for each shipped playbook and template', () => {
    const folder = join(packageRoot, 'playbooks');
    const expected = [
      ...readdirSync(folder)
        .filter((file) => file.endsWith('.ts'))
        .map((file) => `playbook-${basename(file, '.ts')}`),
      ...readdirSync(join(folder, 'templates')).map((name) => `template-${name}`),
    ];
    assert.deepEqual(
      expected.filter((name) => !names.includes(name)),
      [],
    );
  });
});
