// ssh_config is evaluated here: `ssh -G` would cost a process for each host, and gives no lines for errors. Only `Match` and
// `CanonicalizeHostname` need it.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { filePlace, inputError } from '../../../util/errors.ts';
import { homeDirectory } from '../../../util/files/home.ts';
import { type Condition, type Directive, readConfigFile, standardFiles } from './config-file.ts';
import { type Found, isSupported, type SshOptions, setOption } from './options.ts';
import { absolute } from './paths.ts';
import { listMatches } from './wildcard.ts';

/** Unsupported options that decide whether or where a connection succeeds. Errors mention them. */
const DECISIVE = /^(BindAddress|BindInterface|KnownHostsCommand|ProxyUseFdpass)$/i;

/** The settings of ssh_config for one host, added to those of the command line and the inventory. */
export interface Configured {
  readonly options: SshOptions;
  /**
   * A line that only OpenSSH itself can apply, such as `Match exec`. Then the options are incomplete: see
   * {@link askOpenSsh}.
   */
  readonly unsure: Directive | undefined;
  /** Whether such a line may set the login user. */
  readonly isUserUnsure: boolean;
}

/** What ssh_config says about hosts. Files without `Match` are evaluated here, which costs no process. */
export class SshConfig {
  readonly #directives: readonly Directive[];

  /** @param file the value of `-F`; undefined for the standard files @throws PlayError `input` with the place of an invalid line */
  constructor(file?: string) {
    this.#directives =
      file === undefined
        ? standardFiles()
        : file === 'none'
          ? []
          : readConfigFile(existing(absolute(file)), { base: join(homeDirectory(), '.ssh') });
  }

  /**
   * @param name the name that `Host` lines are compared with: the address in the inventory
   * @param given settings that override those of the files
   */
  for(name: string, given: SshOptions): Configured {
    const found: Found = { ...given, ignored: [...given.ignored] };
    let unsure: Directive | undefined;
    let isUserUnsure = false;
    for (const directive of this.#directives) {
      const applies = every(directive.under, name);
      if (applies === false) continue;
      const isCanonical = /^CanonicalizeHostname$/i.test(directive.name) && directive.value !== 'no';
      if (applies === undefined || isCanonical) {
        if (isCanonical || isSupported(directive.name)) unsure ??= directive;
        isUserUnsure ||= isCanonical || /^(User|HostName)$/i.test(directive.name);
        continue;
      }
      set(found, directive);
    }
    return { options: found, unsure, isUserUnsure: isUserUnsure && this.#hasUsers };
  }

  /** Whether a file sets the user of some host. */
  get #hasUsers(): boolean {
    return this.#directives.some(({ name }) => /^User$/i.test(name));
  }
}

function set(found: Found, { name, value, place }: Directive): void {
  const from = filePlace(place);
  try {
    if (value === '' && isSupported(name)) throw new Error(`the ssh option ${name} needs a value`);
    if (!setOption(found, name, value, from) && DECISIVE.test(name) && !/^(no|none)$/i.test(value))
      found.ignored.push(`${name} (${from})`);
  } catch (error) {
    throw inputError((error as Error).message, { where: place });
  }
}

/** Whether all lines apply to a host; undefined when that depends on one that only OpenSSH can check. */
function every(conditions: readonly Condition[], name: string): boolean | undefined {
  let isSure = true;
  for (const { kind, words } of conditions) {
    if (kind === 'host') {
      if (!listMatches(words, name)) return false;
    } else if (words.length !== 1 || words[0]?.toLowerCase() !== 'all') isSure = false;
  }
  return isSure ? true : undefined;
}

function existing(file: string): string {
  if (existsSync(file)) return file;
  throw new Error(`the ssh_config file ${file} does not exist`);
}
