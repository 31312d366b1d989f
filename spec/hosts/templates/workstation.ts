import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { labPaths } from '../../../lib/connection/lab/paths.ts';
import { packInto } from '../../support/tarball.ts';
import { command, type Ended, LAB, type Options, type Played, playedOf } from '../support/lab.ts';
import { assertUnchanged } from '../support/outcomes.ts';
import { IN_LAB, NPM } from '../support/project.ts';

/** A home directory with the packed package and the lab's SSH key. Commands run in the latest project. */
export class Workstation {
  readonly #home = mkdtempSync(join(tmpdir(), 'ts-play-templates-'));
  readonly #network: readonly string[];
  directory = this.#home;
  /** The argument for `ssh -F`. */
  sshConfig = 'none';

  /** @param network the words that run a program in the hosts' network */
  constructor(network: readonly string[] = IN_LAB) {
    this.#network = network;
  }

  async install(): Promise<void> {
    const script = 'echo {} >package.json; npm install --ignore-scripts "$0"';
    const tarball = await packInto(this.#home);
    const { code, stderr } = await command(['sh', '-ec', script, tarball], { cwd: this.#home, env: NPM });
    assert.equal(code, 0, stderr);
    await this.useLab();
  }

  /** Installs the keys of the current lab. */
  async useLab(): Promise<void> {
    cpSync(labPaths(LAB).privateKey, join(this.#home, '.ssh/id_ed25519'));
    cpSync(labPaths(LAB).knownHosts, join(this.#home, '.ssh/known_hosts'));
    await this.ok('ssh-keygen -y -f ~/.ssh/id_ed25519 >~/.ssh/id_ed25519.pub');
  }

  /** Copies the keys and projects of another workstation, without its builds and journals, and enters its current project. */
  async copyFrom(other: Workstation): Promise<void> {
    const excluded =
      '--exclude=./node_modules --exclude=./.npm --exclude=./temporal* --exclude=./.local/state --exclude=./.ssh/config --exclude=builds';
    await this.ok(
      `tar -C ${other.#home} ${excluded} -c . | tar -C ~ -x; ln -sfn ${other.#home}/node_modules ~/node_modules`,
    );
    this.enter(basename(other.directory));
  }

  enter(project: string): void {
    this.directory = join(this.#home, project);
  }

  /** Creates a project. The projects share one installation, to save time. */
  async init(template: string, inventory: string): Promise<void> {
    this.directory = this.#home;
    await this.ok(`ts-play init ${template} --template ${template}`);
    this.enter(template);
    symlinkSync('../node_modules', join(this.directory, 'node_modules'));
    // This command validates the example inventory without contacting its hosts.
    await this.ok('npm run check');
    writeFileSync(join(this.directory, 'inventory.yml'), inventory);
  }

  /** Runs a command line in the hosts' network, with journals enabled as they are by default. */
  shell(line: string, options: Pick<Options, 'onLine'> = {}): Promise<Ended> {
    const env = { ...NPM, HOME: this.#home, XDG_STATE_HOME: join(this.#home, '.local/state') };
    return command(
      [...this.#network, 'sh', '-ec', `unset TS_PLAY_JOURNAL; PATH=$HOME/node_modules/.bin:$PATH; ${line}`],
      {
        ...options,
        cwd: this.directory,
        env,
      },
    );
  }

  /** Runs a command line that must end with this exit code, and without a warning. */
  async ok(line: string, code = 0): Promise<Ended> {
    const ended = await this.shell(line);
    const output = ended.stdout + ended.stderr;
    assert.equal(ended.code, code, `${line}\n${output}`);
    assert.deepEqual(output.match(/^.*\bwarning[:"].*$/gm) ?? [], []);
    return ended;
  }

  async tsPlay(args: string, code = 0): Promise<Played> {
    return playedOf(await this.ok(`ts-play ${args} --output json`, code));
  }

  /** Neither a run, a dry run nor `drift` finds anything to change, and no task is `unknown`. */
  async assertConverged(options = ''): Promise<void> {
    for (const args of ['site.ts', 'site.ts --check']) {
      assertUnchanged(await this.tsPlay(`${args} ${options}`));
    }
    assert.match((await this.ok(`ts-play drift site.ts ${options}`)).stdout, /no drift/);
  }

  dispose(): void {
    rmSync(this.#home, { recursive: true, force: true });
  }
}
