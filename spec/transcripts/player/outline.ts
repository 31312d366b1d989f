// The short form of a request: the hash of its whole text, and the ids and hashes of its scripts.
import { hash } from 'node:crypto';

/** A quoted word of the shell. */
const WORD = String.raw`(?:'[^']*'|\\.|[^\s;'\\])+`;
const PAYLOAD = new RegExp(String.raw`^(?:\{ )*printf '%s' (${WORD})`, 'm');
const PART = new RegExp(
  String.raw`^(?:(?:frame|mark begin) ([^\s;]+)(?: here | as \S+ |; answers )|\( here |(exit_\w+)\(\) \{ \( here )(${WORD})`,
  'gm',
);
const MAX_SHOWN = 70;

const digest = (text: string) => hash('sha256', text).slice(0, 8);
const unquote = (word: string) => word.replaceAll(/'([^']*)'|\\(.)/g, '$1$2');

/** A command line in which the encoded script is readable. */
export function decoded(command: string): string {
  return command.replace(
    /(?<=printf %s )[\w+/=]+(?= \| base64 -d)/,
    (text) => `BASE64(${Buffer.from(text, 'base64')})`,
  );
}

export function commandOutline(command: string): string {
  const kind = command.includes('/bin/sh -s') ? 'shell' : command.includes('-lock-') ? 'lock' : 'command';
  return `${kind} ${digest(command)}`;
}

export function inputOutline(input: string): string {
  const payload = PAYLOAD.exec(input)?.[1];
  if (payload === undefined) return `input ${digest(input)}`;
  const parts = [...unquote(payload).matchAll(PART)].map(([, id, atExit, word = '']) => {
    const script = unquote(word).replace(/^set -eu\n/, '');
    return `${id ?? atExit ?? 'aside'}=${script.length > MAX_SHOWN ? digest(script) : JSON.stringify(script)}`;
  });
  return [`payload ${digest(input)}`, ...parts].join(' ');
}
