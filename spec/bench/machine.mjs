import { readFile } from 'node:fs/promises';
import os from 'node:os';
import { execute } from './execute.mjs';
import { tsPlay } from './lab.mjs';

/** Describes the machine of the benchmark, without host names, and the version of ts-play. */
export async function describeMachine() {
  const first = async (command, args) => {
    const { stdout, stderr } = await execute(command, args);
    return (stdout || stderr).split('\n')[0].trim();
  };
  const release = /^PRETTY_NAME="?(.*?)"?$/m.exec(await readFile('/etc/os-release', 'utf8'))?.[1];
  const [ssh, own] = await Promise.all([
    first('ssh', ['-V']),
    tsPlay(['--version']).then(({ stdout }) => stdout.trim()),
  ]);
  const lines = [
    `${os.cpus().length} cores (${os.cpus()[0]?.model.trim()}), ${Math.round(os.totalmem() / 2 ** 30)} GiB memory`,
    `${release}, Linux ${os.release()}, Node ${process.versions.node}, ${ssh.split(',')[0]}`,
  ];
  return { version: own, machine: lines.join('; ') };
}
