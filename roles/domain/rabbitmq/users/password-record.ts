import { atomicWrite, type Script, sh } from '../../../../lib/index.ts';
import { brokerWord } from '../erlang/call.ts';

/** One file for each broker user whose password ts-play has set: a hash of the salted hash that the broker stores. */
const RECORDS = '/var/lib/ts-play/rabbitmq/passwords';

/** Prints `password-set=HASH` for each record. */
export const listPasswords: Script = sh`for f in ${RECORDS}/*; do
  if [ -r "$f" ] && IFS= read -r hash <"$f"; then echo "password-set=$hash"; fi
done`;

const readDigest = brokerWord<[user: string]>('words:password_digest');

/**
 * Records that ts-play has set the password of a user, so that a later run may change it again without a question. If the broker
 * doesn't answer, there is no record, and the next change needs a confirmation.
 */
export function recordPassword(user: string): Script {
  return sh`${readDigest(user)}
if [ "\${#answer}" = 64 ]; then
  ( umask 077; mkdir -p ${RECORDS} )
  ${atomicWrite(`${RECORDS}/${encodeURIComponent(user)}`, sh`echo "$answer"`, { mode: '0600' })}
fi`;
}
