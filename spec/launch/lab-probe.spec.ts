import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { chmodSync, cpSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';
import { Workplace } from '../cli/command.ts';
import { leftOut } from '../support/left-out.ts';

const { whyNoLab }: { whyNoLab(): string | undefined } = await import(
  join(packageRoot, 'lib/launch/lab-probe.mjs')
);

const AS_USER = process.getuid?.() === 0 ? 'setpriv --reuid 65534 --regid 65534 --clear-groups' : '';
const AS_IN_DOCKER =
  'setpriv --inh-caps -all --bounding-set -all,+chown,+dac_override,+fowner,+fsetid,+kill,+setgid,+setuid,+setpcap,+net_bind_service,+net_raw,+sys_chroot,+mknod,+audit_write,+setfcap';
const CGROUPS = '"$(findmnt -fn -t cgroup2 -o TARGET)"';
/** A command prefix that first changes the mounts, in a private namespace. */
const withMounts = (script: string) => `unshare --mount sh -ec '${script}; exec "$@"' sh`;

describe('the check of a machine for the lab @ci', () => {
  let clone: Workplace;
  before(() => {
    clone = new Workplace();
    chmodSync(clone.folder, 0o755);
    for (const path of ['lib/bin.mjs', 'lib/launch'])
      cpSync(join(packageRoot, path), clone.path(path), { recursive: true });
    clone.write({
      'lib/launch/setup.mjs':
        "export function prepareClone() { console.log('installing'); process.exit(0); }",
    });
  });
  after(() => clone.dispose());

  function run(prefix: string, args: string, root = clone.folder) {
    const { options } = clone.commandLine();
    const env = { ...options.env, HOME: clone.folder, NODE_V8_COVERAGE: '' };
    return spawnSync('sh', ['-c', `${prefix} "$0" lib/bin.mjs ${args}`, process.execPath], {
      cwd: root,
      env,
      encoding: 'utf8',
    });
  }

  function assertStopsDemo(prefix: string, reason: RegExp): void {
    const { status, stdout, stderr } = run(prefix, 'demo --name other');
    assert.match(stderr, reason);
    assert.deepEqual([status, stdout], [1, '']);
  }

  it('stops the demo of an ordinary user before the installation', () =>
    assertStopsDemo(AS_USER, /why: the lab needs root\n/));

  it('does not stop the help of the demo, or other commands', () => {
    for (const args of ['demo --help', 'lab down']) assert.equal(run(AS_USER, args).stdout, 'installing\n');
  });

  it('suggests commands that work', () => {
    // `init` packs the whole clone, and has its own spec.
    const commands = run(AS_USER, 'demo').stderr.match(/(?<=bin\.mjs )(?!init ).+/g) ?? [];
    assert.equal(commands.length, 2);
    for (const args of commands) {
      const { status, stderr } = run('', args, packageRoot);
      assert.equal(status, 0, stderr);
    }
  });

  const reason = whyNoLab();
  if (reason !== undefined) return leftOut('the check of restricted machines', reason);

  const restrictions: Readonly<Record<string, readonly [string, RegExp]>> = {
    "Docker's default capabilities": [AS_IN_DOCKER, /needs permission to create namespaces \(unshare: /],
    'no control of networks': ['setpriv --inh-caps -all --bounding-set -net_admin', /needs bridge and veth/],
    'a user namespace': [
      'unshare --map-root-user',
      /needs (overlay mounts and files of several users|permission)/,
    ],
    'read-only cgroups': [
      withMounts(`mount -o remount,bind,ro ${CGROUPS}`),
      /needs writable cgroups v2 \(EROFS/,
    ],
    'no cgroups': [withMounts(`umount -l ${CGROUPS}`), /cgroups v2 \(they are not mounted/],
    'an overlay as its disk': [
      withMounts(
        'mount -t tmpfs tmpfs cache; (cd cache; mkdir l u w; mount -t overlay overlay -o lowerdir=l,upperdir=u,workdir=w /var/lib)',
      ),
      /needs overlay mounts .*\(mount: /,
    ],
  };
  for (const [name, [prefix, expected]] of Object.entries(restrictions))
    it(`stops the demo of root with ${name}`, () => assertStopsDemo(prefix, expected));

  it('stops lab up', () => {
    const { status, stderr } = run(AS_IN_DOCKER, 'lab up --name unfit', packageRoot);
    assert.match(stderr, /^the lab cannot start .*\n {2}why: the lab needs permission/);
    assert.equal(status, 1);
  });

  it('lets the demo start on a suitable machine, and leaves no files', () => {
    mkdirSync(clone.path('disk'));
    assert.equal(run(withMounts('mount --bind disk /var/lib'), 'demo').stdout, 'installing\n');
    assert.deepEqual(readdirSync(clone.path('disk')), []);
  });
});
