import { inputError, Secret } from '../../lib/index.ts';

/*
 * One function for each format that the roles write. It returns a value in the form in which the program reads it unchanged, or
 * throws. `name` says where the value comes from. No error shows a value: it may be secret.
 */

/** A line break, another control character, or half of a surrogate pair, which UTF-8 can't encode. */
const NO_TEXT = /(?![\x80-\x9f])\p{Cc}|\p{Cs}/u;
/** A number, size or boolean with a comment. After other values, `#` could be a part of the text. */
const COMMENTED = /^(?:-?[\d.]+(?:[kKMG]i?B)?|true|false)[ \t]+# /;

/**
 * One word of haproxy.cfg. Only a password is escaped: a name or an address that needs it is a mistake.
 * @throws PlayError `input`
 */
export function haproxyWord(value: string | Secret, name: string): string {
  const special = /[ "'#\\]/g;
  const text = value instanceof Secret ? value.reveal() : value;
  refuse(NO_TEXT, text, name, 'haproxy.cfg');
  if (value instanceof Secret) return text.replaceAll(special, '\\$&');
  refuse(special, text, name, 'haproxy.cfg');
  return text;
}

/**
 * One word of keepalived.conf, which has no escapes. `$NAME` would be a parameter.
 * @throws PlayError `input`
 */
export function keepalivedWord(text: string, name: string): string {
  refuse(NO_TEXT, text, name, 'keepalived.conf');
  refuse(/^$|[ "#!{}\\]|\$(?!$)/, text, name, 'keepalived.conf');
  return text;
}

/**
 * The path of a program in a systemd unit, also within `sh -c "…"`.
 * @throws PlayError `input`
 */
export function unitWord(text: string, name: string): string {
  refuse(/^$|[^\w./@:+,=-]/u, text, name, 'a systemd unit');
  return text;
}

/**
 * A value of rabbitmq.conf. Quotes are left to the user, because old brokers read them as a part of the value.
 * @throws PlayError `input`
 */
export function rabbitValue(value: string | Secret, name: string): string {
  const text = value instanceof Secret ? value.reveal() : value;
  refuse(NO_TEXT, text.replaceAll('\t', ' '), name, 'rabbitmq.conf');
  if (/^'[^']*'$/.test(text) || (!(value instanceof Secret) && COMMENTED.test(text))) return text;
  const quote = 'put it in single quotes (RabbitMQ 4.0 and later), or choose another one';
  const bare = text.replaceAll(/^[ \t]+|[ \t]+$/g, '');
  refuse(/^$/, bare, name, 'rabbitmq.conf');
  if (text.includes('#')) throw inputError(`${name} contains #, which starts a comment`, { next: quote });
  if (value instanceof Secret && bare !== text)
    throw inputError(`${name} begins or ends with a space, which the broker would drop`, { next: quote });
  return text;
}

/** A key in YAML, on one line. JSON's strings are valid YAML, except for characters that YAML 1.1 forbids or takes as line breaks. */
export function yamlKey(text: string): string {
  const isWord = /^[A-Za-z/][\w./@-]*$/.test(text);
  if (isWord && !/^(true|false|null|yes|no|on|off|y|n)$/i.test(text)) return text;
  return JSON.stringify(text).replaceAll(
    /[\p{Cc}\p{Bidi_Control}\u2028\u2029\ufeff\ufffe\uffff]/gu,
    (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** A string in an inventory. Neither ts-play nor Ansible evaluates it as a template. */
export function yamlValue(text: string): string {
  return `${/\{[{%#]/.test(text) ? '!unsafe ' : ''}${yamlKey(text)}`;
}

function refuse(forbidden: RegExp, text: string, name: string, format: string): void {
  const [found] = text.match(forbidden) ?? [];
  if (found === undefined) return;
  if (found === '')
    throw inputError(`${name} is empty, which ${format} does not allow`, { next: 'give it a value' });
  throw inputError(`${name} contains ${described(found)}, which can't be written to ${format}`, {
    next: 'remove this character from the value',
  });
}

function described(character: string): string {
  if (/[\r\n]/.test(character)) return 'a line break';
  if (character === ' ') return 'a space';
  return /\p{C}/u.test(character) ? 'a control character' : character;
}
