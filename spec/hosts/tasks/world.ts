import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connectSpawned } from '../../../lib/connection/spawned.ts';
import { hostCommand } from '../../../lib/extras/lab/inside.ts';
import { sh } from '../../../lib/index.ts';
import { LAB } from '../support/lab.ts';

/** Cases keep their files here. The names of all else that they create begin with `zz`. */
export const ROOT = '/srv/c';
/** Serves them on the host. */
export const SERVER = 'http://127.0.0.1:8099';

/** Waits for the boot, and starts that server. */
export const PREPARE = sh`timeout 120 systemctl is-system-running --wait || :
systemctl -q is-active case-files || systemd-run -q -u case-files python3 -m http.server -b 127.0.0.1 -d ${ROOT} 8099
curl -s --retry 9 --retry-connrefused ${SERVER}`;

/** For files on the controller. */
export const folder = mkdtempSync(join(tmpdir(), 'ts-play-tasks-'));
process.on('exit', () => rmSync(folder, { recursive: true }));

/** Starts programs in a host of the lab, without sshd. */
export async function openHost(name: string) {
  const argv = await hostCommand(LAB, name, ['/bin/sh', '-c']);
  return connectSpawned({ name, argv: (command) => ['nsenter', ...argv, command], cwd: '/' });
}

export const RESET = sh`for point in $(grep -o ' /srv/c/[^ ]* r[ow]' /proc/self/mountinfo | cut -d' ' -f2 | sort -ru); do umount "$point"; done
rm -rf ${ROOT} /var/lib/ts-play/transfers.1; mkdir ${ROOT}`;

/** Gives a path an extended attribute, and an ACL by which the user `daemon` may write and the group may not. */
export const withAcl = (path: string) => sh`python3 -c '
import os, struct, sys
rows = [(1, 7, -1), (2, 6, 1), (4, 0, -1), (16, 6, -1), (32, 0, -1)]
os.setxattr(sys.argv[1], "system.posix_acl_access", struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *r) for r in rows))
os.setxattr(sys.argv[1], "user.note", b"kept")' ${path}`;
