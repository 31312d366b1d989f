import { existsSync, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expandHome, homeDirectory } from '../../util/files/home.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { perRun } from '../../util/run-scope.ts';
import type { ConnectionDefaults, Route } from '../definition.ts';
import { NAMES } from '../known-vars.ts';
import { prepareOpenssh } from '../types/openssh.ts';
import type { VarReader } from '../var-reader.ts';

/** Names of the usual key files, in the folder `~/.ssh`. */
const USUAL = ['id_ed25519', 'id_ecdsa', 'id_rsa'];
const USUAL_SECURITY_KEYS = ['id_ed25519_sk', 'id_ecdsa_sk'];

/** Whether a file has the key of a security key. */
const known = perRun(() => new Map<string, boolean>());

/**
 * The route with the system's `ssh`, for a host whose key is on a security key (FIDO), which the built-in client can't use.
 * `undefined` when the built-in client can do it, or when there is no `ssh`.
 */
export function opensshInstead(vars: VarReader, defaults: ConnectionDefaults): Route | undefined {
  const given = vars.text(NAMES.keyFile) ?? defaults.privateKeyFile;
  const file = given === undefined ? onlySecurityKey() : expandHome(given);
  if (file === undefined) return undefined;
  if (!known().getOrInsertComputed(file, () => hasSecurityKey(file)) || !isInstalled('ssh')) return undefined;
  const route = prepareOpenssh(vars, defaults);
  const text = `the key ${file} is on a security key, so the system's ssh is used; ansible_connection: openssh selects it without this message`;
  return { ...route, warnings: [...(route.warnings ?? []), text] };
}

/** The usual file for a security key, if there is no other way to log in. */
function onlySecurityKey(): string | undefined {
  if (process.env['SSH_AUTH_SOCK']) return undefined;
  const find = (names: readonly string[]) =>
    names.map((name) => join(homeDirectory(), '.ssh', name)).find((file) => existsSync(file));
  return find(USUAL) === undefined ? find(USUAL_SECURITY_KEYS) : undefined;
}

/** The public part of a private key is never encrypted, and contains the type. */
function hasSecurityKey(file: string): boolean {
  const body = orUndefined(() => readFileSync(file, 'latin1'))?.replace(/-----[^-]+-----|\s/g, '') ?? '';
  const key = Buffer.from(body, 'base64').toString('latin1');
  return /sk-(?:ssh-ed25519|ecdsa-sha2-nistp256)@openssh\.com/.test(key);
}

export function isInstalled(program: string): boolean {
  return (process.env['PATH'] ?? '').split(delimiter).some((folder) => existsSync(join(folder, program)));
}
