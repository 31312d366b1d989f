// The expiry date of an account. /etc/shadow has it as the number of days since 1970.
import { type Script, sh } from '../../util/sh.ts';
import type { UserWant } from './user-state.ts';

const DAY_SECONDS = 86_400;
/** Smaller Unix times lie before March 1973. */
const FIRST_LIKELY_TIME = 100_000_000;

/** The wanted expiry as a date or `never`. @throws Error if it is not valid */
export function expiryOf({ name, expires: given }: UserWant): string | undefined {
  const expires = compactDate(given) ?? given;
  if (expires === undefined || expires === 'never') return expires;
  const isTime = /^-?\d+(?:\.\d+)?$/.test(String(expires));
  if (isTime && Number(expires) < 0) return 'never';
  const days = Math.floor((isTime ? Number(expires) : Date.parse(String(expires)) / 1000) / DAY_SECONDS);
  // Some programs read day 0 as "never", so the earliest date is the next day.
  const date = dateOf(Math.max(1, days));
  if (!/^\d{4}-/.test(date) || !(isTime || dateOf(days) === expires))
    throw new Error(
      `user ${name}: expires must be a date such as '2030-12-31', or 'never', not '${expires}'`,
    );
  // It may be a year or a number of days. 0 and 1 are the usual ways to disable an account.
  if (isTime && Number(expires) > 1 && Number(expires) < FIRST_LIKELY_TIME)
    throw new Error(
      `user ${name}: expires: ${expires} is a Unix time in seconds and means ${date}, which would disable the account: write a date such as '2030-12-31', or 1 to disable it`,
    );
  return date;
}

/** Adds the dashes to a date in the basic format of ISO 8601, such as 20301231. Undefined for any other value. */
function compactDate(value: UserWant['expires']): string | undefined {
  const date = /^(\d{4})(\d\d)(\d\d)$/.exec(String(value))?.slice(1).join('-');
  return date && dateOf(Date.parse(date) / 1000 / DAY_SECONDS) === date ? date : undefined;
}

/** Prints `expires DAYS`, or `expires unreadable`. The password hash stays on the host. */
export function expiryProbe(name: string): Script {
  return sh`if row=$(getent shadow ${name}); then row=\${row%:*}; echo "expires \${row##*:}"; else echo expires unreadable; fi`;
}

/** The expiry in the output of {@link expiryProbe}; undefined if that probe has not run. */
export function parseExpiry(stdout: string, name: string): string | undefined {
  const days = /^expires ?(.*)$/m.exec(stdout)?.[1];
  if (days === 'unreadable')
    throw new Error(`can't read the expiry date of ${name}: that needs root and a local user`);
  return days === undefined ? undefined : /^\d+$/.test(days) ? dateOf(Number(days)) : 'never';
}

/** The option of `useradd` and `usermod`. Unlike a date, a number of days does not depend on the host's time zone. */
export function expiryOption(expiry: string): readonly string[] {
  return ['-e', expiry === 'never' ? '' : String(Date.parse(expiry) / 1000 / DAY_SECONDS)];
}

/** Empty if there is no such day. */
function dateOf(days: number): string {
  return new Date(days * DAY_SECONDS * 1000).toJSON()?.replace(/T.*/, '') ?? '';
}
