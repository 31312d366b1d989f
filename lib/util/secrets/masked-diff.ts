// Old secrets can't be searched for: only the host knows them. So they are hidden by their place in a diff.

import { type ChangedText, unifiedDiff } from '../text/diff.ts';
import { URL_PASSWORD } from './mask.ts';
import { withoutSecrets } from './redact.ts';
import { settingOf, WORD } from './settings.ts';

/** The value of a setting with the name of a secret, unless it is a switch or a PAM rule. */
const SECRET_SETTING =
  /((?:password|passphrase|(?<![a-z])pass|_pwd?|secret|token|(?:api|secret|private|[_-])key)["']?[ \t]*[:=][ \t]*|define\( ?["']\w*(?:password|secret|token|key|salt)["'], *|<\w*password>|\bBearer +|^[-+]?\s*(?:\w*password(?!\s*[:=])|requirepass|masterauth|auth_pass)\s+(?!.*\b(?:pam_|include|substack)))(?!(?:yes|no|true|false|on|off)\s*$)\S.*/is;
/** An environment variable with a long value that is not a word, number, path, option, host name or URL. */
const ENV_VALUE =
  /((?:^[-+ ]?|Environment=|\b(?:export|env) |- |["'])(?!\w*UUID|LANG|LC_|TZ)[A-Z][A-Z\d_]*=["']?)(?![-/$]|\w+:\/\/|(?:[A-Z]?[a-z]{1,15}|\d+|[a-z\d@-]+[.:=][a-z\d.:@-]+)(?![^\s"']))[^\s"']{8,}/g;
/** A password in a command's arguments, or the path of a webhook URL. */
const SECRET_ARGUMENT =
  /(\b(?:mysql|mariadb)[^|;&]*? -p(?=\S)|\bsshpass -p ?|\bcurl .*?(?:-u|--user) [^\s:]+:|--(?:password|token) |:\/\/hooks\.[^\s/]+\/|\/api\/webhooks\/).+/s;
const INLINE_KEY = /(?<=BEGIN [A-Z\d ]*PRIVATE KEY-----).*[A-Za-z\d+/]{16}.*/;

/**
 * A unified diff with `***` for old text that may be secret. It has as many lines as the plain one.
 * @param isSecretFile a task of the run writes a secret to the file
 */
export function maskedDiff(text: ChangedText, isSecretFile: boolean): string {
  const lines = unifiedDiff(text).split('\n');
  const [old, kept] = [new Set(text.before.split(/\r?\n/)), new Set(text.after.split(/\r?\n/))];
  const added = [...kept].filter((line) => !old.has(line)).join('\n');
  // The rules of sudo are private, but have no secrets and need review. A new secret usually replaces an old one.
  const isPrivate = text.isPrivate && !/\/sudoers(?:\.d\/|$)/.test(text.path ?? '');
  const hidesRemoved = isSecretFile || isPrivate || withoutSecrets(added) !== added;
  const visible = new Set(withoutSecrets(added).match(WORD));
  const hasKey = `${text.before}${text.after}`.includes('PRIVATE KEY-----');
  const masked = lines.slice(2).map((line) => {
    if (hasKey && /^[-+ ]\s*[A-Za-z\d+/]{16,}=*\r?$/.test(line)) return `${line[0]}***`;
    // A key in a JSON string has only one line.
    if (hasKey && INLINE_KEY.test(line)) return line.replace(INLINE_KEY, '***');
    const content = line.slice(1).replace(/\r$/, '');
    if (!/^[-+ ]./s.test(line) || !old.has(content)) return line;
    if (text.isMasked) return line.includes('***') ? line : maskedLine(line);
    // The last line is removed and added again if it gets a line break.
    if (kept.has(content)) return isSecretFile || text.hidesContext ? `${line[0]}***` : maskedLine(line);
    return hidesRemoved ? line[0] + settingOf(withoutSecrets(line.slice(1)), visible) : maskedLine(line);
  });
  return [...lines.slice(0, 2), ...masked].join('\n');
}

/** An old line with `***` for what looks like a password. */
export function maskedLine(line: string): string {
  const patterns = [URL_PASSWORD, ENV_VALUE, SECRET_SETTING, SECRET_ARGUMENT];
  return patterns.reduce((text, pattern) => text.replace(pattern, '$1***'), line);
}

/** Whether `masked` is `text` with `***` for some parts of its lines. */
export function isMaskOf(text: string, masked: string): boolean {
  const [lines, others] = [text.split('\n'), masked.split('\n')];
  return lines.length === others.length && others.every((line, at) => fits(lines[at] ?? '', line));
}

function fits(line: string, masked: string): boolean {
  const parts = masked.split(/(?:\*{3})+/).map(RegExp.escape);
  return line === masked || (parts.length > 1 && new RegExp(`^${parts.join('.+')}$`, 's').test(line));
}
