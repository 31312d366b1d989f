import { type Found, isSupported, type SshOptions, setOption } from './options.ts';
import { splitWords } from './words.ts';

/** Short options that take a value, except those in `SHORT` and `-o`. */
const TAKES_VALUE = new Set('BbDEeFLOPQRSWw');
/** Options that can be ignored: they don't change the result of a connection, or only what ssh prints. */
const HARMLESS_FLAGS = new Set('CqvTnx');
const HARMLESS = new Set(
  'controlmaster controlpath controlpersist compression loglevel batchmode tcpkeepalive visualhostkey requesttty forwardx11 gssapiauthentication numberofpasswordprompts addkeystoagent checkhostip updatehostkeys securitykeyprovider'.split(
    ' ',
  ),
);
const SHORT: Readonly<Record<string, string>> = {
  c: 'Ciphers',
  m: 'MACs',
  i: 'IdentityFile',
  I: 'PKCS11Provider',
  p: 'Port',
  l: 'User',
  J: 'ProxyJump',
};

/** A command line of ssh: its options, and the words that are no options. */
export interface SshCommand {
  readonly options: SshOptions;
  /** The value of `-W`: the address that stdin and stdout are connected to. */
  readonly forwardTo: string | undefined;
  /** The destination, and the command to run there. */
  readonly rest: readonly string[];
}

/**
 * Parses the options like OpenSSH: of an option that is given twice the first counts, but all identity files count.
 * @param from the place of the options, as `file:line`
 * @param earlier options that were given before these
 * @throws Error with one sentence, for a malformed option
 */
export function parseSshArgs(text: string, from?: string, earlier?: SshOptions): SshOptions {
  const { options, forwardTo, rest } = parseSshCommand(splitWords(text), from, earlier);
  const ignored = [...options.ignored, ...(forwardTo === undefined ? [] : [`-W ${forwardTo}`]), ...rest];
  return { ...options, ignored };
}

/** Parses the words after `ssh`. @throws Error with one sentence, for a malformed option */
export function parseSshCommand(
  given: readonly string[],
  from?: string,
  earlier: SshOptions = { ignored: [] },
): SshCommand {
  const found: Found = { ...earlier, ignored: [...earlier.ignored] };
  const rest: string[] = [];
  let forwardTo: string | undefined;
  const words = [...given];
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    if (!/^-[A-Za-z0-9]/.test(word)) {
      rest.push(word);
      continue;
    }
    const letter = word.charAt(1);
    if (letter !== 'o' && !(letter in SHORT) && !TAKES_VALUE.has(letter)) {
      readFlags(word, found);
      continue;
    }
    const value = word.length > 2 ? word.slice(2) : words.shift();
    if (value === undefined) throw new Error(`the ssh option ${word} needs a value`);
    if (letter === 'o') readOption(value, found, from);
    else if (SHORT[letter]) setOption(found, SHORT[letter], value, from);
    else if (letter === 'F') found.configFile ??= value;
    else if (letter === 'W') forwardTo ??= value;
    else found.ignored.push(`-${letter} ${value}`);
  }
  return { options: found, forwardTo, rest };
}

/** Flags without a value, perhaps several in one word. */
function readFlags(word: string, found: Found): void {
  // Unlike other options, these flags override an earlier value.
  for (const flag of word.match(/a/gi) ?? []) found.forwardAgent = flag === 'A' ? 'yes' : 'no';
  const family = /^-([46])$/.exec(word)?.[1];
  if (family !== undefined) found.addressFamily ??= family === '6' ? 6 : 4;
  else if ([...word.slice(1).replaceAll(/a/gi, '')].some((flag) => !HARMLESS_FLAGS.has(flag)))
    found.ignored.push(word);
}

/** `Name=value` or `Name value`. */
function readOption(text: string, found: Found, from: string | undefined): void {
  const [, name, value] = /^\s*([A-Za-z0-9]+)\s*(?:=|\s)\s*(.*?)\s*$/s.exec(text) ?? [];
  if (!name || !value) throw new Error(`the ssh option "-o ${text}" is not NAME=VALUE`);
  if (isSupported(name)) setOption(found, name, value, from);
  else if (!HARMLESS.has(name.toLowerCase())) found.ignored.push(`-o ${name}=${value}`);
}
