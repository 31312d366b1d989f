import { escapeQuotes } from '../text/escape-quotes.ts';
import { NAME, settingOf } from './settings.ts';

/** Longer values (in characters) are only searched for line by line: the whole of a large file is never printed encoded. */
const MOST = 8192;
/** Characters in a line of base64, as `base64` and as PEM files have it. */
const WRAPPED = [76, 64];

/** How a secret can appear in output: each of its lines, unchanged and encoded, and the whole of it encoded. */
export function spellings(value: string): ReadonlySet<string> {
  const lines = secretLines(value).flatMap((line) => [line, ...escaped(line), ...base64(line)]);
  return new Set(value.includes('\n') && value.length <= MOST ? [...lines, ...wholeText(value)] : lines);
}

/** The lines of a secret without their indentation, except for harmless settings such as `port = 80`. */
export function secretLines(value: string): readonly string[] {
  if (!value.includes('\n')) return [value];
  const lines = value
    .trim()
    .split(/\r?\n/)
    .map((line) => line.trim());
  return lines.filter((line) => lines.length === 1 || !NAME.test(line) || settingOf(line) !== line);
}

/** As in the trace of a shell, in JSON, in Python's messages, and in a URL or a form. */
function escaped(line: string): readonly string[] {
  const json = JSON.stringify(line).slice(1, -1);
  const python = line.replaceAll('\\', '\\\\');
  // Python and Ansible's filter `quote` use this form for a shell.
  const shlex = line.replaceAll("'", `'"'"'`);
  const bytes = Buffer.from(python)
    .toString('latin1')
    .replaceAll(/[\u0080-\u00ff]/g, (c) => `\\x${c.charCodeAt(0).toString(16)}`);
  const url = encodeURIComponent(Buffer.from(line).toString());
  // Programs differ in what they encode in a URL, and in the case of the digits.
  const urls = [
    url,
    url.replaceAll('%2F', '/'),
    url.replaceAll(/[!'()*]/g, (c) => `%${c.charCodeAt(0).toString(16).toUpperCase()}`),
    new URLSearchParams({ '': line }).toString().slice(1),
  ];
  return [
    escapeQuotes(line),
    shlex,
    JSON.stringify(shlex).slice(1, -1),
    // As in the script of a launcher, and in JSON inside of a JSON string.
    escapeQuotes(escapeQuotes(line)),
    JSON.stringify(json).slice(1, -1),
    line.replaceAll(/[ !"#$&'()*;<>?[\\\]^`{|}~]/g, '\\$&'),
    json,
    json.replaceAll(/[\u007f-\uffff]/g, (c) => `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`),
    ...[python, bytes].flatMap((each) => [each, each.replaceAll("'", "\\'")]),
    JSON.stringify(python.replaceAll("'", "\\'")).slice(1, -1),
    ...urls,
    ...urls.map((each) => each.replaceAll(/%[0-9A-F]{2}/g, (code) => code.toLowerCase())),
  ];
}

/**
 * Base64 of the value alone, and what base64 of every text that contains it has in common: three bytes become four
 * characters, so there are three ways.
 */
function base64(value: string): readonly string[] {
  const bytes = Buffer.from(value);
  const parts = [0, 1, 2].map((before) => {
    const text = Buffer.concat([Buffer.alloc(before), bytes]).toString('base64');
    return text.slice(Math.ceil((before * 8) / 6), Math.floor(((before + bytes.length) * 8) / 6));
  });
  // A few characters would also match in other base64.
  const all = [bytes.toString('base64'), ...parts].filter((part) => part.length >= 4);
  return all.flatMap((part) => [part, part.replaceAll('+', '-').replaceAll('/', '_')]);
}

function wholeText(value: string): readonly string[] {
  const encoded = Buffer.from(value).toString('base64');
  const wrapped = WRAPPED.flatMap((width) => encoded.match(new RegExp(`.{1,${width}}`, 'g')) ?? []);
  return [...base64(value), ...wrapped.filter((line) => line.length >= 8)];
}
