import assert from 'node:assert/strict';
import type { Connection } from '../connection/connection.ts';
import { LIMITS } from '../util/limits.ts';
import { sh } from '../util/sh.ts';
import { sha256Of } from '../util/sha256.ts';
import { capture } from './contract.ts';

/** What a host has, by names such as `mode /etc/motd` and `package curl`. Only regular files have `text PATH`. */
export type Snapshot = ReadonlyMap<string, string>;

const BLOCK = 512;

/** Prints rows of the form `KIND NAME:VALUE`. */
const LISTS = sh`{ sed 's/^/user /' /etc/passwd; sed 's/^/group /' /etc/group
dpkg-query -W -f 'package \${Package}:\${Architecture} \${Version} \${Status}\n'
rpm -qa --qf 'package %{NAME}:%{ARCH} %{VERSION}-%{RELEASE}\n'; } 2>/dev/null | sort`;

/** Reads accounts, packages and all that is below some paths, without the probes of any task type. Needs GNU tar. */
export async function snapshotOf(connection: Connection, paths: readonly string[]): Promise<Snapshot> {
  const pack = sh`tar -cP --format=posix --xattrs --hard-dereference --ignore-failed-read -T /dev/null -f - -- ${paths}`;
  const [packed, lists] = await Promise.all([
    capture(connection, pack.reveal()),
    capture(connection, LISTS.reveal()),
  ]);
  assert.equal(packed.code, 0, `can't read ${paths.join(', ')} with GNU tar: ${packed.stderr}`);
  const all = new Map(entriesOf(packed.stdout));
  for (const [, name = '', value = ''] of lists.stdout.toString().matchAll(/^([^:\n]+):(.*)$/gm))
    all.set(name, (all.get(name) ?? '') + value);
  return all;
}

/** The names that differ. A path that appears or disappears counts once, as its `content`. */
export function differences(before: Snapshot, after: Snapshot): readonly string[] {
  return [...new Set([...before.keys(), ...after.keys()])]
    .filter((name) => !name.startsWith('text ') && before.get(name) !== after.get(name))
    .filter((name) => /^(?:content|user|group|package) /.test(name) || (before.has(name) && after.has(name)));
}

/** Reads the pax format. A member of type `x` has the long names and extended attributes of the next one; ACLs are such attributes. */
function* entriesOf(tar: Buffer): Generator<readonly [string, string]> {
  let extended = new Map<string, Buffer>();
  for (let at = 0; at < tar.length && tar[at] !== 0;) {
    const field = (start: number, length: number) =>
      tar.toString('utf8', at + start, at + start + length).replace(/\0.*/s, '');
    const long = (key: string) => extended.get(key)?.toString();
    const data = tar.subarray(at + BLOCK, at + BLOCK + Number.parseInt(field(124, 12), 8));
    const type = field(156, 1);
    if (type !== 'x') {
      const path = (long('path') ?? field(0, 100)).replace(/\/$/, '');
      const xattrs = [...extended].filter(([key]) => key.startsWith('SCHILY.xattr.'));
      yield [`content ${path}`, `${type} ${long('linkpath') ?? field(157, 100)} ${sha256Of(data)}`];
      if (type === '0') yield [`text ${path}`, data.length > LIMITS.editedFile ? '' : data.toString()];
      yield [`owner ${path}`, `${long('uid') ?? field(108, 8)}:${long('gid') ?? field(116, 8)}`];
      yield [`mode ${path}`, field(100, 8)];
      yield [
        `xattrs ${path}`,
        xattrs
          .map(([key, value]) => `${key}=${value.toString('hex')}`)
          .toSorted()
          .join(),
      ];
    }
    extended = new Map(type === 'x' ? recordsOf(data) : []);
    at += BLOCK + Math.ceil(data.length / BLOCK) * BLOCK;
  }
}

/** Each record is `LENGTH KEY=VALUE` and a newline. */
function* recordsOf(data: Buffer): Generator<readonly [string, Buffer]> {
  for (let at = 0; at < data.length;) {
    const [space, equals] = [data.indexOf(' ', at), data.indexOf('=', at)];
    at += Number(data.toString('utf8', at, space)) || data.length;
    yield [data.toString('utf8', space + 1, equals), data.subarray(equals + 1, at - 1)];
  }
}
