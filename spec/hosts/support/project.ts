import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync } from 'node:fs';
import { cp, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { controllerAddress } from '../../../lib/connection/lab/names.ts';
import { labPaths, sourcesFolder } from '../../../lib/connection/lab/paths.ts';
import { packInto } from '../../support/tarball.ts';
import { CACHE, command, type Ended, LAB, type Options, type Played, playedOf } from './lab.ts';

export const IN_LAB = ['ip', 'netns', 'exec', labPaths(LAB).controllerNamespace];
const AS_USER = ['setpriv', '--reuid=nobody', '--regid=nogroup', '--clear-groups'];
// Without make, ssh2 does without its optional native code, which takes long to compile.
export const NPM = {
  npm_config_yes: 'true',
  npm_config_update_notifier: 'false',
  npm_config_prefer_offline: 'true',
  npm_config_audit: 'false',
  MAKE: 'false',
};

const SERVER = `const server = http.createServer(({ url }, response) => {
  console.log(url);
  fs.createReadStream(path.join('${sourcesFolder}', path.basename(url))).pipe(response);
}).listen(0, '${controllerAddress}', () => console.log(server.address().port));`;

/**
 * A project outside the checkout, with ts-play from a package. An ordinary user runs it on the lab's network, with plain SSH and
 * the key in ~/.ssh. The PATH has only Node.js: nothing on the controller may need GNU tools, which a Mac lacks.
 */
export class UserProject {
  readonly #home = mkdtempSync(join(tmpdir(), 'ts-play-project-'));
  readonly folder = join(this.#home, 'cluster');
  /** The paths that hosts have asked the server of {@link serveSources} for. */
  readonly downloads: string[] = [];
  #server: ChildProcess | undefined;

  /** Runs `ts-play init` with these options, and `npm install`. */
  async create(options: readonly string[]): Promise<void> {
    const tarball = await packInto(this.#home);
    await this.#ok(['npx', `--package=${tarball}`, 'ts-play', 'init', 'cluster', ...options]);
    await rm(tarball);
    await this.#ok(['npm', 'install'], this.folder);
  }

  /** Serves the lab's source archives in its network. @returns the URL of their folder */
  async serveSources(): Promise<string> {
    const [program = '', ...args] = [...IN_LAB, process.execPath, '-e', SERVER];
    const server = spawn(program, args, { stdio: ['ignore', 'pipe', 'inherit'] });
    this.#server = server;
    const [port] = await once(server.stdout, 'data');
    server.stdout.on('data', (lines) => this.downloads.push(...String(lines).trim().split('\n')));
    return `http://${controllerAddress}:${Number(String(port))}`;
  }

  /** Saves the time to compile a program, if an earlier spec has done that. */
  async reuseBuilds(program: string): Promise<void> {
    const builds = join(CACHE, 'builds');
    const names = existsSync(builds) ? await readdir(builds) : [];
    for (const label of names.filter((name) => name.endsWith('.json'))) {
      if (!(await readFile(join(builds, label), 'utf8')).includes(`"${program}"`)) continue;
      for (const name of [label, label.replace(/json$/, 'tar.gz')])
        await cp(join(builds, name), join(this.#home, '.cache/ts-play/builds', name));
    }
  }

  /** Adds files to the project, and gives everything to the user. */
  async handOver(files: Readonly<Record<string, string>>): Promise<void> {
    for (const [name, text] of Object.entries(files)) {
      await mkdir(dirname(join(this.folder, name)), { recursive: true });
      await writeFile(join(this.folder, name), text);
    }
    await cp(labPaths(LAB).privateKey, join(this.#home, '.ssh/id_ed25519'));
    await cp(labPaths(LAB).knownHosts, join(this.#home, '.ssh/known_hosts'));
    // The user may have no access to the original.
    await cp(process.execPath, join(this.#home, 'bin/node'));
    await this.#ok(['chown', '-R', 'nobody:', '.']);
  }

  /** @param options `env.PATH` adds directories to the user's PATH */
  tsPlay(args: readonly string[], options: Options = {}): Promise<Ended> {
    const path = [`${this.#home}/bin`, options.env?.PATH ?? []].flat().join(':');
    const env = ['env', '-i', `HOME=${this.#home}`, `PATH=${path}`];
    return command([...IN_LAB, ...AS_USER, ...env, 'node_modules/.bin/ts-play', ...args], {
      ...options,
      cwd: this.folder,
    });
  }

  async play(playbook: string, args: readonly string[] = [], options?: Options): Promise<Played> {
    return playedOf(await this.tsPlay([playbook, ...args, '--output', 'json'], options));
  }

  async dispose(): Promise<void> {
    this.#server?.kill();
    await rm(this.#home, { recursive: true, force: true });
  }

  async #ok(argv: readonly string[], cwd = this.#home): Promise<void> {
    const { code, stdout, stderr } = await command(argv, { cwd, env: NPM });
    assert.equal(code, 0, `${argv.join(' ')}\n${stdout}${stderr}`);
  }
}
