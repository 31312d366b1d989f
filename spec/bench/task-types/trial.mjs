// @ts-check
// Runs one case on the host, with ts-play or with its script.
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { HOST } from '../changes/route.mjs';
import { execute } from '../execute.mjs';
import { root } from '../lab.mjs';
import { DIR, FIXTURES, FUNCTIONS, loop } from './case.mjs';
import { buildPackage } from './packages.mjs';

/** @import { Case } from './case.mjs' */
/** @typedef {{ ms: number, processes: number, roundTrips: number }} Cost */
/** @typedef {{ first: Cost, rerun: Cost, state: string }} Trial */
/** @typedef {() => Promise<{ ms: number, roundTrips: number, changed?: number }>} Contestant */

/** Limits each command, so that a case that hangs does not stop the others. */
const SECONDS = 120;
const LAST_PID = 'echo $(cat /proc/sys/kernel/ns_last_pid /proc/sys/kernel/pid_max)';

export class Trials {
  #lab;
  #folder;
  #socket;
  #setUp = new Set();

  /** @param {import('../lab.mjs').Lab} lab @param {string} temp */
  constructor(lab, temp) {
    this.#lab = lab;
    this.#folder = join(temp, 'task-types');
    this.#socket = join(temp, 'task-types.socket');
  }

  /** Opens the connection for everything that is not measured. A `lab exec` for each command would take minutes in all. */
  async connect() {
    const master = ['ssh', '-F', this.#lab.sshConfig, '-MNf', '-S', this.#socket, HOST];
    await this.#lab.enter(['sh', '-c', '"$@" >/dev/null 2>&1', 'sh', ...master]);
    return {
      [Symbol.asyncDispose]: async () =>
        void (await this.#ssh(['-O', 'exit', HOST], { always: true, codes: [0, 255] })),
    };
  }

  /** @param {string[]} args @param {object} options */
  #ssh(args, options) {
    // Without the master, ssh must not look for the host outside the lab.
    return execute('ssh', ['-F', 'none', '-o', 'ProxyCommand=false', '-S', this.#socket, ...args], options);
  }

  /** Writes the project and the sources of a case, and prepares the host. @param {Case} each @param {number} size */
  async prepare({ setup = ':', isLocal }, size) {
    const folder = this.#folder;
    await rm(join(folder, 'sources'), { recursive: true, force: true });
    await mkdir(join(folder, 'sources'), { recursive: true });
    await writeFile(join(folder, 'sources/port.j2'), 'port={{ port }}\n');
    const sources = `mkdir tree packages; ${loop(`echo $i >tree/f$i\n[ $i -gt 50 ] || (cd packages; ${buildPackage(1)}; rm -r new)`)}`;
    if (isLocal)
      await execute('sh', ['-ec', sources], { cwd: join(folder, 'sources'), env: { N: String(size) } });
    const vars = { ansible_user: 'root', ansible_ssh_common_args: `-F ${this.#lab.sshConfig}` };
    await writeFile(join(folder, 'hosts.json'), JSON.stringify({ all: { hosts: { [HOST]: vars } } }));
    await writeFile(
      join(folder, 'site.ts'),
      `// @ts-nocheck
import * as library from 'ts-play';
import * as postgres from 'ts-play/postgres';
const { cases } = await import(String(${JSON.stringify(join(import.meta.dirname, 'cases.mjs'))}));
const numbers = Array.from({ length: Number(process.env.N) }, (_, at) => at + 1);
const tasks = cases[process.env.CASE].tasks({ ...library, ...postgres }, numbers, ${JSON.stringify(join(folder, 'sources'))});
export default { plays: [{ name: 'bench', hosts: 'all', tasks: [tasks] }] };`,
    );
    if (!this.#setUp.has(setup)) await this.#onHost(setup, size);
    this.#setUp.add(setup);
  }

  /** @param {string} name @param {number} size @returns {Contestant} */
  tsPlay(name, size, clone = root) {
    const own = join(this.#folder, clone === root ? 'own' : 'baseline');
    const env = { CASE: name, N: String(size), TS_PLAY_CACHE: `${own}/cache`, TS_PLAY_STATE: `${own}/state` };
    const argv = [
      process.execPath,
      join(clone, 'lib/bin.mjs'),
      'site.ts',
      '-i',
      'hosts.json',
      '--output',
      'json',
    ];
    return async () => {
      const { ms, stdout } = await this.#lab.enter(argv, { cwd: this.#folder, env, seconds: SECONDS });
      const { changed, roundTrips } = JSON.parse(stdout.trimEnd().split('\n').at(-1) ?? '').hosts[HOST];
      return { ms, changed, roundTrips };
    };
  }

  /** @param {Case} each @param {number} size @returns {Contestant} */
  script({ script, isLocal }, size) {
    const ssh = ['ssh', '-F', this.#lab.sshConfig];
    const argv = isLocal ? ['sh', '-ec', script] : [...ssh, HOST, inContext(script, size)];
    const options = {
      cwd: join(this.#folder, 'sources'),
      env: { N: String(size), SSH: ssh.join(' '), HOST },
      seconds: SECONDS,
    };
    return async () => ({ ms: (await this.#lab.enter(argv, options)).ms, roundTrips: 1 });
  }

  /**
   * A first run and a rerun, after which the host is reset.
   * @param {Case} each @param {number} size @param {Contestant} run
   * @returns {Promise<Trial>}
   */
  async measure({ given = ':', state = 'files .', reset = ':', alwaysChanges }, size, run) {
    const fetched = join(this.#folder, 'sources/fetched');
    /** Reads the state, and the last process ID before and after that. */
    const look = async (before = ':') => {
      const output = await this.#onHost(
        `{\n${before}\n} >/dev/null\n${LAST_PID}\n${state}\n${LAST_PID}`,
        size,
      );
      const [start = '', ...lines] = output.trimEnd().split('\n');
      const [from = 0, most = 0] = start.split(' ').map(Number);
      const to = Number.parseInt(lines.pop() ?? '', 10);
      const copies = await execute('sh', ['-c', '[ ! -d "$1" ] || sha256sum "$1"/*', 'sh', fetched]);
      return { from, most, to, state: `${lines.join('\n')}${copies.stdout}` };
    };
    /** @param {{ to: number }} before */
    const step = async (before) => {
      const result = await run();
      const after = await look();
      return { ...result, ...after, processes: (after.from - before.to + after.most) % after.most };
    };
    try {
      const start = await look(`${given}\nsync -f .`);
      const first = await step(start);
      if (first.state === start.state) throw new Error('the first run did not change the state');
      const rerun = await step(first);
      if (rerun.state !== first.state || (rerun.changed && !alwaysChanges))
        throw new Error('the rerun changed the host');
      return { first, rerun, state: first.state };
    } finally {
      await rm(fetched, { recursive: true, force: true });
      await this.#onHost(`set +e\n${reset}\ncd /; rm -rf ${DIR} /var/lib/ts-play*`, size);
    }
  }

  /** @param {string} code @param {number} size */
  async #onHost(code, size) {
    const script = `mkdir -p ${DIR} ${FIXTURES}\n${inContext(code, size)}`;
    return (await this.#ssh([HOST, script], { seconds: SECONDS })).stdout;
  }
}

/** @param {string} code @param {number} size */
function inContext(code, size) {
  return `set -e; cd ${DIR}; export N=${size}\n${FUNCTIONS}\n${code}`;
}
