// @ts-check
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { unpack } from './unpack.mjs';

/**
 * Provides getfacl and setfacl from Debian's package, which is only unpacked into the clone.
 * @param {string} root
 */
export function getAcl(root) {
  if (existsSync('/usr/bin/setfacl') || !existsSync('/usr/bin/apt-get')) return;
  const folder = join(root, 'node_modules', '.cache', 'ts-play-acl');
  if (!existsSync(join(folder, 'bin/setfacl'))) {
    console.log('ts-play: getting the ACL tools for the specs …');
    unpack(folder, 'acl');
  }
  process.env['PATH'] += `:${join(folder, 'bin')}`;
}
