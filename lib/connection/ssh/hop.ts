import { userInfo } from 'node:os';
import { join } from 'node:path';
import { PlayError, unreachableError } from '../../util/errors.ts';
import { homeDirectory } from '../../util/files/home.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { askOpenSsh } from './config/ask-openssh.ts';
import type { ProxyOption, SshOptions } from './config/options.ts';
import { expandTokens } from './config/paths.ts';
import { targetOf, type Wanted } from './config/settings.ts';
import { parseSshCommand } from './config/ssh-args.ts';
import { splitWords } from './config/words.ts';
import { configOf, type SshRun } from './run-context.ts';
import { endpoint, type SshTarget } from './target.ts';

/** A host with SSH, and what it is reached through. */
export interface Hop {
  readonly target: SshTarget;
  readonly via: Via | undefined;
}

export type Via =
  | { readonly kind: 'jump'; readonly hop: Hop }
  /** A command whose stdin and stdout are the connection. */
  | { readonly kind: 'command'; readonly command: string };

/** Names that a ProxyCommand must not contain, because a shell runs it. ssh refuses them, too. */
const UNSAFE = /^-|[\s`"'$\\;&<>|(){}]/;

/**
 * Finds out how to reach a host: completes its settings from ssh_config, also those of its jump hosts.
 * @param behind the jump hosts that are reached through this one
 * @throws PlayError
 */
export async function resolveHop(wanted: Wanted, run: SshRun, behind: readonly string[] = []): Promise<Hop> {
  const options = await complete(wanted, run);
  const target: SshTarget = {
    ...guarded(wanted, () => targetOf(wanted, options)),
    passphrases: run.passphrases,
  };
  const address = `${target.user}@${endpoint(target)}`;
  const { proxy } = options;
  if (behind.includes(address)) throw loopError(wanted.host, proxy);
  if (proxy === undefined || proxy.kind === 'none') return { target, via: undefined };
  const jump = guarded(wanted, () => jumpOf(proxy, target, wanted, run));
  if (typeof jump === 'string') {
    return {
      target: { ...target, through: labelOf('the command', jump, proxy) },
      via: { kind: 'command', command: jump },
    };
  }
  // A host of the inventory may be a jump host, too, and is then reached through itself.
  const hop = await resolveHop(jump, run, wanted.isJump ? [...behind, address] : behind);
  return {
    target: { ...target, through: labelOf('the jump host', jump.host, proxy) },
    via: { kind: 'jump', hop },
  };
}

/** The jump hosts in order, and then the host. */
export function targetsOf({ target, via }: Hop): readonly SshTarget[] {
  return via?.kind === 'jump' ? [...targetsOf(via.hop), target] : [target];
}

async function complete({ name, options: given }: Wanted, run: SshRun): Promise<SshOptions> {
  const { options, unsure } = configOf(run, given.configFile).for(name, given);
  if (unsure === undefined) return options;
  const { user, port, configFile } = given;
  return askOpenSsh({ name, user, port, file: configFile ?? ownFile(), given, because: unsure }, run.answers);
}

/** ssh looks for its configuration in the home folder of the user database, ts-play in that of the environment. */
export function ownFile(): string | undefined {
  return homeDirectory() === orUndefined(userInfo)?.homedir
    ? undefined
    : join(homeDirectory(), '.ssh/config');
}

/** The jump host of a proxy option, or the command if it isn't one. */
function jumpOf(
  proxy: ProxyOption,
  target: SshTarget,
  { name, options }: Wanted,
  run: SshRun,
): Wanted | string {
  const common: SshOptions = { hostKeyChecking: run.defaults.hostKeyChecking, ignored: [] };
  if (proxy.kind === 'jump') {
    const [last = '', ...earlier] = proxy.value.split(',').reverse();
    const through: ProxyOption = { ...proxy, value: earlier.reverse().join(',') };
    return jumpHost(last, {
      ...common,
      configFile: options.configFile,
      ...(earlier.length > 0 ? { proxy: through } : {}),
    });
  }
  const { address, port, user, hostKeyAlias } = target;
  const tokens = { '%h': address, '%n': name, '%r': user };
  const unsafe = Object.entries(tokens).find(
    ([token, word]) => proxy.value.includes(token) && UNSAFE.test(word),
  );
  if (unsafe !== undefined)
    throw new Error(
      `"${unsafe[1]}" has characters that a shell would interpret, and can't be used with a ProxyCommand`,
    );
  const command = expandTokens(proxy.value, { name, address, port, user, hostKeyAlias });
  const ssh = forwardingSsh(command, [endpoint(target), `${address}:${port}`, `[${address}]:${port}`]);
  return ssh ? jumpHost(ssh.destination, { ...common, ...ssh.options }) : command;
}

/** Reads `[user@]host[:port]` or `ssh://…`. An IPv6 address with a port is in brackets. */
function jumpHost(text: string, options: SshOptions): Wanted {
  const plain = text.trim().replace(/^ssh:\/\/(.*?)\/?$/, '$1');
  const at = plain.lastIndexOf('@');
  const address = plain.slice(at + 1);
  const [, bracketed, port] = /^\[([^\]]+)\](?::(\d+))?$/.exec(address) ?? [];
  const [, name = bracketed ?? address, namedPort = port] = /^([^:]*):(\d+)$/.exec(address) ?? [];
  if (!/^[^[\]\s]+$/.test(name) || at === 0)
    throw new Error(`"${text}" is not a jump host: write [USER@]HOST[:PORT]`);
  return {
    host: name,
    name,
    isJump: true,
    options: {
      ...options,
      user: at > 0 ? plain.slice(0, at) : options.user,
      port: namedPort === undefined ? options.port : Number(namedPort),
    },
  };
}

/**
 * The destination of `ssh -W %h:%p HOST`. All hosts can then share one connection to it. Undefined for other commands,
 * and for options that only the real ssh has.
 */
function forwardingSsh(
  command: string,
  addresses: readonly string[],
): { readonly destination: string; readonly options: SshOptions } | undefined {
  const quiet = command.replace(/\s2>\s*\/dev\/null\s*$/, '');
  if (/[|;&<>$`()]/.test(quiet)) return undefined;
  const words = splitWords(quiet);
  if (words[0] === 'exec') words.shift();
  if (!/^(?:\/usr\/bin\/)?ssh$/.test(words.shift() ?? '')) return undefined;
  const { options, forwardTo, rest } = parseSshCommand(words);
  const [destination, ...others] = rest;
  const isPlain = options.ignored.length === 0;
  return destination !== undefined && others.length === 0 && addresses.includes(forwardTo ?? '') && isPlain
    ? { destination, options }
    : undefined;
}

function labelOf(kind: string, name: string, { from }: ProxyOption): string {
  return `${kind} ${name}${from === undefined ? '' : ` (${from})`}`;
}

function loopError(host: string, proxy: ProxyOption | undefined): PlayError {
  return unreachableError(`the jump host ${host} would be reached through itself`, {
    code: 'connection-settings',
    why: proxy?.from && `${proxy.from} sets a proxy for ${host}, too`,
    next: `write this before that line in ssh_config:\nHost ${host}\n  ProxyJump none`,
  });
}

/** Gives an error its host. */
function guarded<T>({ host }: Wanted, work: () => T): T {
  try {
    return work();
  } catch (error) {
    if (error instanceof PlayError) throw error;
    throw unreachableError((error as Error).message, {
      code: 'connection-settings',
      where: { host },
      cause: error,
    });
  }
}
