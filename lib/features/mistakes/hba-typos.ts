// PostgreSQL only logs an invalid line of pg_hba.conf at a reload, and fails at its next start. Only `postgresHba` can ask the server.
import { isIP } from 'node:net';
import type { Assessment } from '../../model/task.ts';
import { PlayError } from '../../util/errors.ts';

const TYPE = /^(?:local|host(?:(?:no)?(?:ssl|gssenc))?)$/;
const METHOD =
  /^(?:trust|reject|scram-sha-256|md5|password|gss|sspi|ident|peer|ldap|radius|cert|pam|bsd|oauth)$/;
/** Any other text may be a placeholder in a template. */
const WORD = /^[a-z][a-z\d-]*$/;

/** What is certainly wrong with a line. */
function typoIn(line: string): string | undefined {
  if (/["\\{]|,\s/.test(line)) return undefined;
  const [kind = '', , , ...rest] = line.replace(/#.*/s, '').trim().split(/\s+/);
  if (!WORD.test(kind) || kind === 'include') return undefined;
  if (!TYPE.test(kind)) return 'an unknown type';
  const [address = '', mask = ''] = rest;
  if (kind !== 'local' && isIP(address) && WORD.test(mask)) return `the address ${address} without a mask`;
  const method = rest[kind === 'local' ? 0 : isIP(address) ? 2 : 1];
  if (method === undefined) return /[$%<]/.test(line) ? undefined : 'too few fields';
  return WORD.test(method) && !METHOD.test(method) ? 'an unknown method' : undefined;
}

/** @throws PlayError `failed` if a task would write such a line to the file */
export function checkHbaText(path: string, { changes, leaves, state }: Assessment): void {
  if (changes.length === 0) return;
  const left = leaves?.().findLast(({ kind, id }) => kind === 'file' && id === path);
  const [before = [], after = []] = [state, left?.state].map((each) =>
    String(Object(each).text ?? '').split('\n'),
  );
  for (const [at, line] of after.entries()) {
    const isContinued = /\\\r?$/.test(after[at - 1] ?? '');
    const typo = isContinued || before.includes(line) ? undefined : typoIn(line);
    if (typo)
      throw new PlayError({
        kind: 'failed',
        what: `line ${at + 1} of ${path} would have ${typo}, so PostgreSQL could not start`,
        next: 'correct the rule; postgresHba of ts-play/postgres lets the server check all rules',
      });
  }
}
