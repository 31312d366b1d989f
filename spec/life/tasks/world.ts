import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { sh } from '../../../lib/index.ts';

/** Cases keep their files here. The names of all else that they create begin with `zz`. */
export const ROOT = '/srv/c';
/** Serves them on the host. */
export const SERVER = 'http://127.0.0.1:8099';

/** For files on the controller. */
export const folder = mkdtempSync(join(tmpdir(), 'ts-play-tasks-'));
process.on('exit', () => rmSync(folder, { recursive: true }));

export const RESET = sh`for point in $(grep -o ' /srv/c/[^ ]* r[ow]' /proc/self/mountinfo | cut -d' ' -f2 | sort -ru); do umount "$point"; done
rm -rf ${ROOT}; mkdir ${ROOT}`;

/** Gives a path an extended attribute, and an ACL by which the user `daemon` may write and the group may not. */
export const withAcl = (path: string) => sh`python3 -c '
import os, struct, sys
rows = [(1, 7, -1), (2, 6, 1), (4, 0, -1), (16, 6, -1), (32, 0, -1)]
os.setxattr(sys.argv[1], "system.posix_acl_access", struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *r) for r in rows))
os.setxattr(sys.argv[1], "user.note", b"kept")' ${path}`;
