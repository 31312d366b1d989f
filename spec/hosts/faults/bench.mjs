// A host for faults: runs of ts-play on it, and shell code inside it.
import { spawn } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const { hostCommand } = await import('../../../dist/lib/extras/lab/inside.js');
const { random } = await import('../support/random.ts');

export const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
/** A random number of milliseconds. */
export const between = (from, to) => from + random() * (to - from);

/** Starts a program. `ended` resolves with its exit code and output, in any case. */
function start(program, args, { stdin = '', env = {} } = {}) {
  const child = spawn(program, args, { cwd: root, env: { ...process.env, ...env } });
  const output = { stdout: '', stderr: '' };
  for (const stream of ['stdout', 'stderr'])
    child[stream].setEncoding('utf8').on('data', (text) => {
      output[stream] += text;
    });
  child.stdin.on('error', () => {}).end(stdin);
  const limit = setTimeout(() => child.kill('SIGKILL'), 300_000);
  const ended = new Promise((resolve) => {
    child.on('close', (code, signal) => {
      clearTimeout(limit);
      resolve({ code, signal, ...output });
    });
  });
  return { child, ended, output };
}

/** @param host one of the lab's hosts */
export async function makeBench(name, host, folder) {
  const cli = (args, env) => start(process.execPath, [join(root, 'lib/bin.mjs'), ...args], { env });
  async function lab(verb, ...args) {
    const { code, stdout, stderr } = await cli(['lab', verb, '--name', name, ...args]).ended;
    if (code !== 0) throw new Error(`lab ${verb}: exit ${code}\n${stdout}${stderr}`);
  }
  const exists = (await cli(['lab', 'status', '--name', name]).ended).code === 0;
  if (!exists) await lab('up', '--hosts', '1', '--bare');
  const inventory = join(folder, 'inventory.yml');
  await writeFile(
    inventory,
    `all:
  vars: { ansible_connection: lab, lab_name: ${name}, ansible_user: root }
  hosts: { ${host}: { ansible_host: 192.0.2.${10 + Number(host.slice(-3))} } }\n`,
  );
  /** The playbooks by their tasks: a new one costs a type check. */
  const files = new Map();
  return {
    lab: (verb) => lab(verb, host),
    folder,
    /** Runs shell code inside the host, without SSH. @returns its output */
    async on(script) {
      const argv = await hostCommand(name, host, ['sh', '-c', 'eval "$(cat)"']);
      const { code, stdout, stderr } = await start('nsenter', argv, { stdin: script }).ended;
      if (code !== 0) throw new Error(`exit ${code}: ${script}\n${stdout}${stderr}`);
      return stdout.trim();
    },
    /** Writes a playbook with these tasks. @returns its path */
    async playbook(tasks) {
      const known = files.get(tasks);
      if (known) return known;
      const file = join(folder, `faults-${files.size}.ts`);
      files.set(tasks, file);
      await writeFile(
        file,
        `import { action, definePlaybook, file, reboot, sh, type Task } from 'ts-play';
const tasks: Task[] = [${tasks}];
export default definePlaybook({ name: 'faults', plays: [{ name: 'faults', hosts: '${host}', tasks }] });\n`,
      );
      return file;
    },
    /** Starts a run. `ended` also has its events. */
    play(file, ...args) {
      return this.playIn({}, file, ...args);
    },
    /** The same, with additional environment variables. */
    playIn(env, file, ...args) {
      const { child, ended, output } = cli([file, '-i', inventory, '--output', 'json', ...args], env);
      return {
        kill: (signal) => child.kill(signal),
        isOver: () => child.exitCode !== null || child.signalCode !== null,
        output,
        ended: ended.then((end) => ({
          ...end,
          events: end.stdout
            .split('\n')
            .filter((line) => line.endsWith('}'))
            .map((line) => JSON.parse(line)),
        })),
      };
    },
    async end() {
      if (!exists) await lab('down');
    },
  };
}

/** Fails with everything that the run printed about errors. */
export function check(holds, what, run) {
  if (holds) return;
  const errors = run?.events
    .filter((event) => event.error || event.type === 'warning')
    .map((event) => JSON.stringify(event));
  throw new Error([what, ...(errors ?? []), run?.stderr].filter(Boolean).join('\n'));
}
