// Clocks that can jump. Containers can't set the time, so libfaketime changes it for all processes of a run.
import { execFile } from 'node:child_process';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';

const exec = promisify(execFile);
/** The library on the host. */
const LIBRARY = '/usr/local/lib/faketime.so';
/** Processes that start read their time from this file on the host. */
const CLOCK = '/var/tmp/faults-clock';

/**
 * Prepares the host and the controller. `env` is for the process of the controller; `set` moves both clocks to an offset in
 * seconds from the real time.
 */
export async function fakeClock(bench) {
  const folder = join(bench.folder, 'faketime');
  await mkdir(folder, { recursive: true });
  await exec('apt-get', ['download', 'libfaketime'], { cwd: folder });
  const [deb] = (await readdir(folder)).filter((name) => name.endsWith('.deb'));
  await exec('dpkg', ['-x', deb, '.'], { cwd: folder });
  const [arch] = await readdir(join(folder, 'usr/lib'));
  const library = join(folder, 'usr/lib', arch, 'faketime/libfaketime.so.1');
  const own = join(folder, 'clock');
  const set = async (seconds) => {
    const offset = `${seconds < 0 ? '' : '+'}${seconds}`;
    await writeFile(own, offset);
    await bench.on(`echo ${offset} >${CLOCK}`);
  };
  await set(0);
  const variables = (preload, file) => ({
    LD_PRELOAD: preload,
    FAKETIME_TIMESTAMP_FILE: file,
    FAKETIME_NO_CACHE: '1',
    DONT_FAKE_MONOTONIC: '1',
  });
  const onHost = Object.entries(variables(LIBRARY, CLOCK)).map(([name, value]) => `${name}=${value}`);
  const data = (await readFile(library)).toString('base64');
  await bench.on(`echo ${data} | base64 -d >${LIBRARY}
cp /etc/environment /etc/environment.real
printf '%s\\n' ${onHost.join(' ')} >>/etc/environment`);
  return {
    env: variables(library, own),
    set,
    end: () => bench.on('mv /etc/environment.real /etc/environment'),
  };
}
