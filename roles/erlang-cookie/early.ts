import { atomicWrite, defineFact, defineTask, lines, newPath, sh } from '../../lib/index.ts';
import { BROKER_HOME } from '../domain/rabbitmq/scripts/commands.ts';
import { written } from '../domain/resources.ts';
import { COOKIE_FILE, type CookieWant, hashOfFile, valueChange } from './cookie.ts';

/** The sha256 of the existing cookie, in hex; undefined if there is none. */
const hash = defineFact({
  name: 'Erlang cookie',
  script: sh`f=${COOKIE_FILE}; if [ -f "$f" ]; then ${hashOfFile}; fi`,
  parse: ({ stdout }) => stdout.trim() || undefined,
});

/**
 * Writes the cookie before the package creates the broker's account and home folder. The package keeps the file, gives it
 * to the account and starts the broker with it, so that the broker needs no restart.
 */
export const earlyCookie = defineTask<CookieWant, string | undefined>({
  name: 'erlang-cookie-early',
  title: () => 'Erlang cookie, before the broker is installed',
  resources: ({ cookie }) => [written('file', COOKIE_FILE, cookie.fingerprint())],
  fact: () => hash,
  diff: valueChange,
  apply: ({ cookie }) => lines(newPath(BROKER_HOME), atomicWrite(COOKIE_FILE, cookie, { mode: '0400' })),
});
