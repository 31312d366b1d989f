// @ts-check
// One run for the part `growth`. Prints the CPU time of the controller and of the host as JSON, in milliseconds.
//   node grown-run.mjs hosts|files|new-files COUNT run|check FOLDER
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { check, file, parseInventory, run, sh } from 'ts-play';
import { ScriptedHost } from 'ts-play/testing';

const [kind, count, mode, parent = '.'] = process.argv.slice(2);

function manyHosts() {
  return {
    tasks: Array.from({ length: 10 }, (_, i) =>
      check({ that: `fact ${i}`, probe: sh`echo ${i}`, holds: () => true }),
    ),
    inventory: parseInventory(`all: { hosts: { "h[1:${count}]": } }`, 'hosts.yml'),
    connect: async () => new ScriptedHost(() => ''),
  };
}

function manyFiles() {
  const folder = mkdtempSync(join(parent, 'growth-'));
  const files = Array.from({ length: Number(count) }, (_, i) => ({
    path: join(folder, `f${i}`),
    content: `${i}\n`,
  }));
  if (kind === 'files') for (const { path, content } of files) writeFileSync(path, content);
  return {
    tasks: files.map((each) => file(each)),
    inventory: parseInventory('all: { hosts: { h: { ansible_connection: local } } }', 'hosts.yml'),
  };
}

/** The CPU time of the child processes that have ended; the kernel counts it in hundredths of a second. */
function childrenMs() {
  const [user, system] = readFileSync('/proc/self/stat', 'utf8').replace(/.*\) /, '').split(' ').slice(13);
  return 10 * (Number(user) + Number(system));
}

const { tasks, ...options } = kind === 'hosts' ? manyHosts() : manyFiles();
const once = () =>
  run({ plays: [{ name: 'growth', hosts: 'all', tasks }] }, { ...options, check: mode === 'check' });
const before = process.cpuUsage();
const { exitCode } = await once();
const { user, system } = process.cpuUsage(before);
// One run of few files is too short for the clock of the children.
const runs = kind === 'files' ? 8 : 1;
for (let done = 1; done < runs; done += 1) await once();
process.stdout.write(JSON.stringify({ controller: (user + system) / 1000, host: childrenMs() / runs }));
process.exitCode = exitCode;
