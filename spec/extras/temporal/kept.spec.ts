import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { Workplace } from '../../cli/command.ts';

const lib = (path: string) => new URL(`../../../dist/lib/${path}.js`, import.meta.url).href;

/** `pull` stands for a program that does not belong to the run. Each line of the result is what one call gives. */
const PROGRAM = `import { execSync, exec } from 'node:child_process';
import fs, { createReadStream, existsSync, lstatSync, readdirSync, readFileSync, readlinkSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { readFile, stat, appendFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { readPassword } from '${lib('vault/passwords')}';
import { runSources } from '${lib('util/run-sources')}';
import { KeptFiles } from '${lib('extras/temporal/worker/kept/files')}';
import { redirectReads } from '${lib('extras/temporal/worker/kept/redirect')}';
const [real, pause] = [execSync, () => new Promise((done) => setTimeout(done, 60))];
const pull = (script) => real(script);
await pause();
const files = new KeptFiles(process.argv[2]);
redirectReads(files);
files.keep(['www', 'absent', 'built', 'made', 'own', 'gone']);
for (const path of ['late', 'unseen', 'later', 'tree']) runSources().add(resolve(path));
for (const path of ['read', '.hidden']) readFileSync(path);
readPassword('password');
for (const path of ['late', 'later', 'tree']) existsSync(path);
await pause();
pull('for f in www/a www/b absent read .hidden late unseen later tree/a; do echo new > $f; done; rm www/c www/link');
await pause();
const read = (path) => readFileSync(path, 'utf8').trim();
const calls = {
  changed: () => read('www/a'),
  removed: async () => [await readFile(pathToFileURL('www/c'), 'utf8'), (await stat('www/c')).size].join(),
  streamed: () => text(createReadStream('www/a')),
  called: () => promisify(fs.readFile)('www/a', 'utf8'),
  added: () => [existsSync('www/b'), existsSync('absent'), statSync('www/b', { throwIfNoEntry: false })].join(),
  missing: () => read('www/none'),
  listed: () => [readdirSync('www'), readdirSync('www', { withFileTypes: true }).length].join(),
  link: () => [lstatSync('www/link').isSymbolicLink(), readlinkSync('www/link'), read('www/link')].join(),
  known: () => [read('read'), read('late'), read('tree/a'), [...files.read]].join(),
  unknown: () => read('unseen'),
  others: () => [read('.hidden'), read('later')].join(),
  written: async () => (writeFileSync('www/d', 'own'), await appendFile('own', 'own'), [read('own'), readdirSync('www')].join()),
  built: async () => (execSync('echo own > built; rm gone'), await promisify(exec)('echo own > made'), [read('built'), read('made'), existsSync('gone')].join()),
};
const results = {};
for (const [name, call] of Object.entries(calls)) results[name] = await (async () => call())().catch((error) => error.message);
console.log(JSON.stringify(results));
`;

/** Reads files that have changed during a task on the worker: without a pull, before one, and with one. */
const PULLED = `import { execSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { KeptFiles } from '${lib('extras/temporal/worker/kept/files')}';
import { redirectReads } from '${lib('extras/temporal/worker/kept/redirect')}';
const [real, pause] = [execSync, () => new Promise((done) => setTimeout(done, 60))];
const files = new KeptFiles(process.argv[2]);
redirectReads(files);
files.keep(['built', 'pulled', 'same']);
for (const script of ['echo own > built', 'echo new | tee pulled late >> "$1/logs/HEAD"']) {
  await pause();
  const end = files.writing(() => script, process.cwd());
  real('set -- ' + process.argv[3] + '; ' + script);
  end();
}
const read = (path) => { try { return readFileSync(path, 'utf8').trim(); } catch (error) { return error.what; } };
console.log(JSON.stringify(['built', 'same', 'pulled', 'late'].map(read)));
`;

/** During a task, the script of a case runs. Prints what the run then reads. */
const UPDATED = `import { execSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { runSources } from '${lib('util/run-sources')}';
import { KeptFiles } from '${lib('extras/temporal/worker/kept/files')}';
const pause = () => new Promise((done) => setTimeout(done, 60));
const results = [];
runSources().add(process.cwd() + '/www');
for (const [task, script] of JSON.parse(process.argv[3])) {
  execSync('rm -rf www; mkdir www; echo old | tee site.ts page.j2 www/a www/b.js');
  await pause();
  const files = new KeptFiles(process.argv[2]);
  files.keep(['www', 'site.ts', 'page.j2']);
  const end = files.writing(() => task, '/');
  execSync('echo new > www/a; ' + script);
  end();
  try { results.push(readFileSync(files.find('www/a')?.content ?? 'www/a', 'utf8').trim()); } catch (error) { results.push(error.why); }
}
console.log(JSON.stringify(results));
`;

describe('the project in the process of a run @ci', () => {
  for (const git of ['.git', 'elsewhere'])
    it(`does not take a pull during a task on the worker for the work of that task, with git in ${git}`, () => {
      const [place, copies] = [new Workplace(), new Workplace()];
      try {
        for (const folder of ['project', `${git}/logs`]) mkdirSync(place.path(folder), { recursive: true });
        const old = ['built', 'pulled', 'same', 'late'].map((name) => [`project/${name}`, 'old']);
        const link = git !== '.git' && { '.git': `gitdir: ${git}\n` };
        place.write({ ...Object.fromEntries(old), ...link, 'program.mjs': PULLED });
        spawnSync('chmod', ['644', place.path('project/late')]);
        const options = { cwd: place.path('project'), encoding: 'utf8' } as const;
        const args = ['../program.mjs', copies.path('.'), `../${git}`];
        const { stdout, stderr } = spawnSync(process.execPath, args, options);
        assert.deepEqual(JSON.parse(stdout || JSON.stringify(stderr)), [
          'own',
          'old',
          ...['pulled', 'late'].map((name) => `${name} has changed on the worker since the run began`),
        ]);
      } finally {
        for (const each of [place, copies]) each.dispose();
      }
    });

  it('tells an update without git from the work of a task', () => {
    const [place, copies] = [new Workplace(), new Workplace()];
    try {
      place.write({ 'program.mjs': UPDATED });
      symlinkSync(place.path('.'), copies.path('current'));
      const [make, dated] = [`cd ${copies.path('current')} && make`, 'touch -d 2020-01-01'];
      const cases = [
        ['sleep 5', ':', 'update'],
        [make, 'echo new > www/b.js; chmod 600 www/b.js', 'new'],
        [make, `${dated} www/a`, 'update'],
        [make, `${dated} www/b.js`, 'update'],
        [make, `rm www/b.js; ${dated} www`, 'update'],
        [make, 'echo new > site.ts', 'update'],
        [make, 'echo new > page.j2', 'update'],
        [`tar -xf site.tar -C '${place.path('www')}'`, `${dated} www/a www`, 'new'],
        [`${make} www page.j2`, `${dated} www/a; echo new > page.j2`, 'new'],
        [`${make} www`, 'echo new > site.ts', 'update'],
      ];
      const args = ['program.mjs', copies.path('.'), JSON.stringify(cases)];
      const { stdout, stderr } = spawnSync(process.execPath, args, {
        cwd: place.path('.'),
        encoding: 'utf8',
      });
      const results: string[] = JSON.parse(stdout || JSON.stringify([stderr]));
      assert.deepEqual(
        results.map((text) => /update/.exec(text)?.[0] ?? text),
        cases.map(([, , expected]) => expected),
      );
    } finally {
      for (const each of [place, copies]) each.dispose();
    }
  });

  it('is read as it was, apart from what the run has written', () => {
    const [place, copies] = [new Workplace(), new Workplace()];
    try {
      for (const folder of ['www', 'tree']) mkdirSync(place.path(folder));
      const names = 'www/a www/c tree/a built made own gone read .hidden late unseen password'.split(' ');
      place.write({ ...Object.fromEntries(names.map((name) => [name, 'old'])), 'program.mjs': PROGRAM });
      symlinkSync('a', place.path('www/link'));
      symlinkSync('.', place.path('tree/loop'));
      spawnSync('chmod', ['644', place.path('read')]);
      const options = { cwd: place.path('.'), encoding: 'utf8' } as const;
      const { stdout, stderr } = spawnSync(process.execPath, ['program.mjs', copies.path('.')], options);
      assert.deepEqual(JSON.parse(stdout || JSON.stringify(stderr)), {
        changed: 'old',
        removed: 'old,3',
        streamed: 'old',
        called: 'old',
        added: 'false,false,',
        missing: "ENOENT: no such file or directory, open 'www/none'",
        listed: 'a,c,link,3',
        link: 'true,a,old',
        known: 'old,old,old,read,late,tree',
        unknown: 'unseen has changed on the worker since the run began',
        others: 'new,new',
        written: 'oldown,a,b,d',
        built: 'own,own,false',
      });
    } finally {
      for (const each of [place, copies]) each.dispose();
    }
  });
});
