import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { SYNONYMS } from '../lib/cli/reference/synonyms.ts';
import { packageRoot } from '../lib/util/package.ts';
import { Workplace } from './cli/command.ts';
import { manual, manualPages } from './support/manual.ts';

const INDEX = 'docs/README.md';
const markdownIn = (folder: string, recursive = false) =>
  readdirSync(join(packageRoot, folder), { recursive, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md'))
    .map((name) => join(folder, name));
const read = (page: string) => readFileSync(join(packageRoot, page), 'utf8');
const prose = (page: string) => read(page).replaceAll(/^```[\s\S]*?^```/gm, '');
const anchorsOf = (page: string) =>
  [...prose(page).matchAll(/^#+ (.*)$/gm)].map(([, title = '']) =>
    title
      .toLowerCase()
      .replaceAll(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );

describe('the manual @ci', () => {
  const pages = [...markdownIn('.'), ...markdownIn('spec'), ...manualPages(), ...markdownIn('roles', true)];
  const links = pages.flatMap((page) =>
    [...prose(page).matchAll(/\]\(([\w./-]*)(?:#([\w-]+))?\)/g)].map(([, path, anchor]) => ({
      page,
      file: path ? join(dirname(page), path) : page,
      anchor,
    })),
  );

  it('links only to files and headings that exist', () => {
    assert.ok(links.length > 100);
    const broken = links.filter(
      ({ file, anchor }) =>
        !existsSync(join(packageRoot, file)) || (anchor && !anchorsOf(file).includes(anchor)),
    );
    assert.deepEqual(broken, []);
  });

  it('has the sections to which the synonyms of `help` lead', () => {
    const missing = Object.keys(SYNONYMS).filter((path) => {
      const [page, anchor] = path.split('#');
      const anchors = anchorsOf(`docs/${page}`);
      return anchor !== undefined && !anchors.includes(anchor);
    });
    assert.deepEqual(missing, []);
  });

  it('has at most 55 pages and 420 kB, of which the start and the guides take at most 145 kB', () => {
    // The architecture is for contributors.
    const all = manualPages().filter((page) => page !== 'docs/architecture.md');
    const bytesOf = (some: readonly string[]) => Buffer.byteLength(some.map(read).join(''));
    const guides = all.filter((page) => /^docs\/(start|guide)\//.test(page));
    assert.ok(all.length <= 55, `${all.length} pages`);
    assert.ok(bytesOf(all) <= 420_000, `${bytesOf(all)} bytes`);
    assert.ok(bytesOf(guides) <= 145_000, `${bytesOf(guides)} bytes in the start and the guides`);
  });

  it('links only to files that the installed package has', function () {
    this.timeout('2m');
    // npm runs the script `prepare` even for a dry run, so it gets a copy without scripts.
    const place = new Workplace();
    try {
      for (const file of new Set(links.map((link) => link.file)))
        cpSync(join(packageRoot, file), place.path(file), { recursive: true });
      place.write({ 'package.json': JSON.stringify({ ...JSON.parse(read('package.json')), scripts: {} }) });
      const listing = execFileSync('npm', ['pack', '--dry-run', '--json'], {
        cwd: place.folder,
        encoding: 'utf8',
      });
      const packed = Object.values<{ files: { path: string }[] }>(JSON.parse(listing)).flatMap(
        ({ files }) => files,
      );
      assert.deepEqual(
        links.filter(({ file }) => !packed.some(({ path }) => path === file)),
        [],
      );
    } finally {
      place.dispose();
    }
  });

  it('has each page in its index', () => {
    const listed = links.filter(({ page }) => page === INDEX).map(({ file }) => file);
    assert.deepEqual(
      manualPages().filter((page) => page !== INDEX && !listed.includes(page)),
      [],
    );
  });

  it('begins each command line with npx', () => {
    const commands = ['README.md', ...manualPages()]
      .flatMap((page) => read(page).match(/^```(sh|console)\n.*?^```/gms) ?? [])
      .flatMap((block) => block.match(/^(\$ )?(npx )?ts-play .*/gm) ?? []);
    assert.ok(commands.length > 100);
    assert.deepEqual(
      commands.filter((line) => !line.includes('npx ts-play')),
      [],
    );
  });

  it('never fetches the name ts-play from a registry, where somebody else could publish it', () => {
    const fetches = /(npm|pnpm|yarn) (i|install|add|dlx)( -\S+)* ts-play(?![\w-])|npx ts-play init/;
    assert.deepEqual(
      pages.filter((page) => fetches.test(read(page))),
      [],
    );
  });

  it('names each command and option of --help', async () => {
    const place = new Workplace();
    const { stdout } = await place.run('--help').finally(() => place.dispose());
    const names = [
      ...stdout
        .slice(stdout.indexOf('Options:'), stdout.indexOf('Shipped playbooks:'))
        .matchAll(/^ {2}(?:-\w, )?([\w-]+)/gm),
    ];
    assert.ok(names.length > 40);
    const page = manual('reference/cli.md');
    assert.deepEqual(
      names.map(([, name]) => name).filter((name) => !page.includes(`\`${name}`)),
      [],
    );
  });
});
