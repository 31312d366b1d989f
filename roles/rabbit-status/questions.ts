import { defineFact, type Fact, sh } from '../../lib/index.ts';
import { fieldsOf } from '../domain/fields.ts';
import { WEAK_COOKIE } from '../domain/rabbitmq/membership/weak-cookie.ts';
import { setNode } from '../domain/rabbitmq/node/commands.ts';
import { setFolders } from '../domain/rabbitmq/node/data-folder.ts';
import { cookieFile } from '../domain/rabbitmq/node/process.ts';
import { printUnpackaged, type Unpackaged, unpackagedIn } from '../domain/rabbitmq/node/unpackaged.ts';

/** Facts about a broker's host that the broker itself does not report. */
export interface BrokerHost {
  /** systemd's state of the unit, such as `active`. */
  readonly unit: string;
  readonly foreign?: Unpackaged;
  /** As in `400 rabbitmq rabbitmq`; undefined without a cookie. */
  readonly cookieAccess: string | undefined;
  /** The first 12 digits of the cookie's SHA-256; undefined without a cookie. */
  readonly cookieHash: string | undefined;
  readonly isCookieWeak?: boolean;
  /** The expiry date of its certificate, as openssl prints it; undefined without one. */
  readonly certificateEnds: string | undefined;
  /** The type of the file system with its data folder, as in `ext2/ext3`; undefined if it is unknown. */
  readonly fileSystem: string | undefined;
  /** Its clock: milliseconds since 1970; undefined if it can't be read. */
  readonly clock: number | undefined;
}

/** @param certificate path of the broker's TLS certificate */
export function askBrokerHost(certificate: string | null): Fact<BrokerHost> {
  return defineFact({
    name: "the broker's host",
    fresh: true,
    script: sh`echo "clock=$(date +%s%3N)"
${setNode}
${printUnpackaged}
f=${cookieFile}
echo "unit=$(systemctl show -p ActiveState --value rabbitmq-server 2>/dev/null)"
if [ -f "$f" ]; then
  echo "access=$(stat -c '%a %U %G' "$f")"
  echo "hash=$(tr -d '\n' <"$f" | sha256sum | cut -c1-12)"
  if grep -qE ${WEAK_COOKIE.source} "$f"; then echo weak=yes; fi
fi
${setFolders}
echo "files=$(stat -f -c %T "$d" 2>/dev/null)"
c=${certificate ?? []}
if [ -n "$c" ] && command -v openssl >/dev/null; then
  echo "ends=$(openssl x509 -noout -enddate -in "$c" 2>/dev/null | cut -d= -f2)"
fi`,
    parse({ stdout }) {
      const fields = fieldsOf(stdout);
      return {
        unit: fields.get('unit') || 'none',
        ...unpackagedIn(stdout),
        cookieAccess: fields.get('access'),
        cookieHash: fields.get('hash'),
        isCookieWeak: fields.has('weak'),
        certificateEnds: fields.get('ends') || undefined,
        fileSystem: fields.get('files') || undefined,
        clock: Number(fields.get('clock')) || undefined,
      };
    },
  });
}
