import { defineFact, type Reply, sh } from '../../lib/index.ts';
import { fieldsOf } from '../domain/fields.ts';
import { WEAK_COOKIE } from '../domain/rabbitmq/membership/weak-cookie.ts';
import { BROKER_SERVICE } from '../domain/rabbitmq/node/commands.ts';
import { printWritten, setConfigFiles, writtenIn } from '../domain/rabbitmq/node/config-files.ts';
import { cookieFile } from '../domain/rabbitmq/node/process.ts';
import { CLIENT_WATCHDOG } from '../domain/settings/failover.ts';
import { WATCHDOG } from '../domain/settings/watchdog.ts';

/** How a host's software is installed and configured. No values of settings: some are passwords. */
export interface Installation {
  /** The user that ts-play has logged in as. */
  readonly login: string | undefined;
  /** systemd starts the broker at boot. */
  readonly isEnabled: boolean;
  /** The IPv4 addresses of the host. */
  readonly addresses: readonly string[];
  /** Mode, owner and group of the broker's cookie, as in `400 rabbitmq rabbitmq`. */
  readonly cookieAccess: string | undefined;
  readonly isCookieWeak?: true;
  /** The names of the settings in the broker's configuration files, by file. Those with Erlang terms are listed without names. */
  readonly settings: ReadonlyMap<string, readonly string[]>;
  /** The names in files with Erlang terms, by file. */
  readonly terms: ReadonlyMap<string, readonly string[]>;
  /** The files that the broker reads, in this order. */
  readonly read: readonly string[];
  /** The files that ts-play wrote from the variables of another inventory. */
  readonly written?: readonly string[];
  /** The path of the watchdog's script, and the words of its first line. */
  readonly watchdog?: readonly string[];
}

export const askInstallation = defineFact<Installation>({
  name: 'installed software',
  script: sh`listed=
echo "login=\${SUDO_USER:-$(id -un)}"
echo "enabled=$(systemctl is-enabled ${BROKER_SERVICE} 2>/dev/null)"
echo "addresses=$(ip -o -4 addr show scope global 2>/dev/null | sed 's/.* inet \([0-9.]*\).*/\1/' | tr '\n' ' ')"
if [ -f ${WATCHDOG} ]; then echo watchdog=${WATCHDOG} "$(head -n 1 ${WATCHDOG})"
elif [ -f ${CLIENT_WATCHDOG} ]; then echo watchdog=${CLIENT_WATCHDOG} clients; fi
${setConfigFiles}
echo "cookie=$(stat -c '%a %U %G' ${cookieFile} 2>/dev/null)"
if grep -qsE ${WEAK_COOKIE.source} ${cookieFile}; then echo weak=yes; fi
e=$broker_prefix/etc/rabbitmq
for f in "$e"/rabbitmq-env.conf "$e"/rabbitmq.conf "$e"/conf.d/*.conf "$e"/advanced.config "$e"/rabbitmq.config "$c" $d "$a"; do
  case $listed in *"
$f
"*) continue ;; esac
  if [ ! -f "$f" ]; then continue; fi
  listed="$listed
$f
"
  echo "file $f"
  case $f in *.conf) sed -n 's/^[[:space:]]*\([^#=[:space:]][^=[:space:]]*\)[[:space:]]*=.*/setting \1/p' "$f" ;;
  *) sed 's/%.*//' "$f" | tr -d " \t\r\n'" | grep -o '{[a-z_]*,' | sort -u | sed 's/{\(.*\),/term \1/' ;; esac
done
for f in "$c" $d "$a"; do if [ -f "$f" ]; then echo "read $f"; fi; done
${printWritten(sh`/etc/rabbitmq/rabbitmq.conf /etc/rabbitmq/advanced.config`)}`,
  parse,
});

function parse({ stdout }: Reply): Installation {
  const fields = fieldsOf(stdout);
  const settings = new Map<string, string[]>();
  const terms = new Map<string, string[]>();
  const read: string[] = [];
  for (const line of stdout.split('\n')) {
    const [kind, first = ''] = line.split(' ');
    if (kind === 'file') {
      settings.set(first, []);
      terms.set(first, []);
    }
    if (kind === 'term') [...terms.values()].at(-1)?.push(first);
    if (kind === 'read') read.push(first);
    if (kind === 'setting') [...settings.values()].at(-1)?.push(first);
  }
  const written = writtenIn(stdout);
  return {
    login: fields.get('login') || undefined,
    isEnabled: fields.get('enabled') === 'enabled',
    addresses: fields.get('addresses')?.split(' ').filter(Boolean) ?? [],
    cookieAccess: fields.get('cookie') || undefined,
    ...(fields.has('weak') && { isCookieWeak: true }),
    settings,
    terms,
    read,
    ...(written.length > 0 && { written }),
    ...(fields.has('watchdog') && { watchdog: String(fields.get('watchdog')).split(' ') }),
  };
}
