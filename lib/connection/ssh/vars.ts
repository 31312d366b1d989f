import { accessSync, constants, statSync } from 'node:fs';
import { filePlace, inputError } from '../../util/errors.ts';
import type { ConnectionDefaults } from '../definition.ts';
import { NAMES } from '../known-vars.ts';
import type { VarReader } from '../var-reader.ts';
import type { SshOptions } from './config/options.ts';
import { absolute } from './config/paths.ts';
import { parseSshArgs } from './config/ssh-args.ts';
import type { HostKeyChecking } from './target.ts';

/** The SSH settings of a host in the inventory. Settings that are missing there are `undefined`. */
export type SshVars = ReturnType<typeof readSshVars>;

/** Reads the SSH variables of a host. @throws PlayError `input` with the place of an invalid variable */
export function readSshVars(vars: VarReader) {
  const args = sshArgs(vars);
  const keyFile = vars.text(NAMES.keyFile);
  const privateKeyFiles = keyFile === undefined ? args.identityFiles : [keyFile];
  const timeout = vars.whole(NAMES.timeout, 1, 86_400);
  return {
    reader: vars,
    address: vars.text(NAMES.address),
    port: vars.whole(NAMES.port, 1, 65_535) ?? args.port,
    user: vars.text(NAMES.user) ?? args.user,
    /** Absolute. */
    privateKeyFiles: privateKeyFiles?.map((file) => (file === 'none' ? file : absolute(file))),
    passphrase: vars.secret(NAMES.passphrase),
    password: vars.secret(NAMES.password),
    hostKeyChecking: checking(vars) ?? args.hostKeyChecking,
    connectTimeoutMs: timeout === undefined ? args.connectTimeoutMs : timeout * 1000,
    args,
  };
}

/** A warning for each option without effect. */
export function ignoredOptions({ ignored }: SshOptions): readonly string[] {
  return ignored.map((option) => `the ssh option ${option} is not supported and has no effect`);
}

/**
 * The settings that override those of ssh_config: the variables, then the options in them, then the command line.
 * OpenSSH also tries the keys of ssh_config after these.
 */
export function givenOptions(vars: SshVars, defaults: ConnectionDefaults): SshOptions {
  const { privateKeyFile } = defaults;
  const identityFiles =
    vars.privateKeyFiles ?? (privateKeyFile === undefined ? undefined : [absolute(privateKeyFile)]);
  return {
    ...vars.args,
    port: vars.port,
    user: vars.user ?? defaults.user,
    identityFiles,
    hostKeyChecking: vars.hostKeyChecking ?? defaults.hostKeyChecking,
    connectTimeoutMs: vars.connectTimeoutMs ?? defaults.connectTimeoutMs,
    from: { ...vars.args.from, ...places(vars.reader) },
  };
}

/** The places of the variables for address, port and login user. */
function places(reader: VarReader): Readonly<Record<string, string>> {
  const found = [NAMES.address, NAMES.port, NAMES.user].flatMap((names) => {
    const name = reader.nameOf(names);
    const place = name === undefined ? '' : filePlace(reader.host.place(name));
    return name === undefined || place === '' ? [] : [[name, place]];
  });
  return Object.fromEntries(found);
}

/** @throws PlayError of kind `input` when the file that `--private-key` names can't be read */
export function refuseKeyFile(file: string): void {
  const trouble = keyFileTrouble(absolute(file));
  if (trouble) throw inputError(trouble, { where: { file: '--private-key' }, next: 'correct --private-key' });
}

/**
 * Finds private keys that can't be read. This is only a warning if no host is contacted, or if an agent may have the key.
 * @param identityAgent the option of ssh; undefined for the agent of the environment
 * @throws PlayError `input` when no key can be read and there is no agent
 */
export function missingKeys(
  vars: VarReader,
  files: readonly string[],
  identityAgent: string | undefined,
  designOnly = false,
): readonly string[] {
  const wrongs = files.flatMap((file) => (file === 'none' ? [] : (keyFileTrouble(file) ?? [])));
  if (wrongs.length === 0) return [];
  const sentence = wrongs.join(', ');
  const hasAgent = identityAgent === undefined ? process.env['SSH_AUTH_SOCK'] : identityAgent !== 'none';
  if (designOnly || hasAgent || wrongs.length < files.length) return [sentence];
  throw vars.wrong(
    vars.nameOf(NAMES.keyFile) ?? vars.nameOf(NAMES.args) ?? 'ansible_ssh_private_key_file',
    sentence,
    'correct the path, or add the key to an agent: ssh-add FILE',
  );
}

/** Why a private key can't be read; `undefined` when it can. @param file absolute */
export function keyFileTrouble(file: string): string | undefined {
  try {
    if (statSync(file).isDirectory()) return `the private key ${file} is a directory`;
    accessSync(file, constants.R_OK);
    return undefined;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return `the private key ${file} ${code === 'ENOENT' ? 'does not exist' : `can't be read (${code})`}`;
  }
}

/** The options of all variables, in order. */
function sshArgs(vars: VarReader): SshOptions {
  return NAMES.args.reduce<SshOptions>(
    (earlier, name) => {
      const words = vars.text([name]);
      if (words === undefined) return earlier;
      try {
        return parseSshArgs(words, filePlace(vars.host.place(name)) || undefined, earlier);
      } catch (error) {
        // In INI, a value without quotes ends at the first space.
        const next = /^-\w$/.test(words)
          ? `write all options in one pair of quotes, as in ${name}='-o ProxyJump=bastion'`
          : undefined;
        throw vars.wrong(name, (error as Error).message, next);
      }
    },
    { ignored: [] },
  );
}

function checking(vars: VarReader): HostKeyChecking | undefined {
  const isOn = vars.flag(NAMES.checking);
  return isOn === undefined ? undefined : isOn ? 'strict' : 'off';
}
