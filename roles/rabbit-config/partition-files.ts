import { defineFact, type Reply, type Script, sh } from '../../lib/index.ts';
import { ONE_LINE, printWritten, setConfigFiles, writtenIn } from '../domain/rabbitmq/node/config-files.ts';
import { CLIENT_WATCHDOG } from '../domain/settings/failover.ts';
import { WATCHDOG } from '../domain/settings/watchdog.ts';
import { ADVANCED, CONF, DROP_INS, ENV, FOLDER, PARTITIONS, REJOIN } from './paths.ts';

/** The key in rabbitmq.conf for what a broker does in a network partition. */
export const KEY = 'cluster_partition_handling';

/** The key for the seconds of silence after which a broker assumes a partition. */
export const TICK_KEY = 'net_ticktime';

/** The first line of an advanced.config that only sets the failure detector. */
export const DETECTOR_HEADER =
  '%% Managed by ts-play for rabbit_failover: fast. Remove this line before you add settings.';

export interface TickTime {
  readonly path: string;
  readonly seconds: number;
}

/** The partition handling in the configuration files of a host. */
export interface PartitionFiles {
  /** The value in our own drop-in file; undefined without one. */
  readonly ours: string | undefined;
  /** The values in other files, in the order in which the broker reads them: the last one wins. */
  readonly files: readonly { readonly path: string; readonly value: string }[];
  /** The tick times in all files, in the same order. */
  readonly tickTimes?: readonly TickTime[];
  /** Whether advanced.config sets the interval of the failure detector; undefined without that file. */
  readonly detector?: 'ours' | 'set' | 'unset';
  /** The file that it reads instead of our rabbitmq-env.conf. */
  readonly env?: string;
  /** The words in the first line of the watchdog's script, if it exists. */
  readonly watchdog?: readonly string[];
  /** The scripts of the releases before 0.3.0 exist. */
  readonly hasRejoin?: true;
  readonly hasClientWatchdog?: true;
  /** Where the broker reads drop-in files, if not from our folder. */
  readonly elsewhere: string | undefined;
  /** The main file that the broker reads, if not our rabbitmq.conf. */
  readonly main?: string;
  /** The file that it reads instead of our advanced.config. */
  readonly advanced?: string;
  /** Those of the broker's rabbitmq.conf and advanced.config that ts-play wrote from variables. */
  readonly written?: readonly string[];
  /** Whether rabbitmq.conf sets `default_queue_type`. */
  readonly hasQueueType?: true;
  /** The members of new quorum queues, if our start arguments set them. */
  readonly members?: number;
  /** Whether something else sets them. */
  readonly hasOwnMembers?: true;
}

const script: Script = sh`${setConfigFiles}
case $main in ${FOLDER}/rabbitmq | ${CONF}) ;; *) echo "main=$main" ;; esac
case $a in ${ADVANCED}) ;; *) echo "advanced=$a" ;; esac
case $d in ${DROP_INS}/\*.conf) ;; *) echo "elsewhere=\${set_CONFIG_FILES:-$d}" ;; esac
look() {
  case $1 in
    *.config) values=$(sed -nE ${`${ONE_LINE};h;s/.*${KEY},[{]*([a-z_]*).*/\\1 /p;g;s/.*${TICK_KEY},([0-9]*).*/\\1 /p;g;s/.*[{]poll_interval,.*/detector/p`} "$1") ;;
    *) values=$(sed -nE "s/^[[:space:]]*(${KEY}|${TICK_KEY})[[:space:]]*=[[:space:]]*'?([a-z_0-9]*).*/\\2/p" "$1") ;;
  esac
  v=
  for value in $values; do
    case $value in [0-9]*) echo "tick=$value $1" ;; detector) echo detector=set ;; *) v=$value ;; esac
  done
  if [ -z "$v" ]; then return; fi
  case $1 in ${PARTITIONS}) echo "ours=$v" ;; *) echo "other=$v $1" ;; esac
}
e=$broker_prefix${ENV} e=\${RABBITMQ_CONF_ENV_FILE:-$e}
case $e in ${ENV}) ;; *) echo "env=$e" ;; esac
if [ -f ${WATCHDOG} ]; then read -r first <${WATCHDOG} || :; echo "watchdog=yes $first"; fi
if [ -f ${REJOIN} ]; then echo rejoin=yes; fi
if [ -f ${CLIENT_WATCHDOG} ]; then echo client-watchdog; fi
${printWritten(sh`"$c" "$a"`)}
if grep -qs '^default_queue_type' "$c"; then echo queue-type; fi
sed -nE 's/.*quorum_cluster_size ([0-9]+).* # ts-play.*/members=\1/p' ${ENV} 2>/dev/null
# shellcheck disable=SC2086
if grep -hsE '^[^#%]*(quorum_queue[.]initial|quorum)_cluster_size' "$c" $d "$a" "$e" | grep -qv ' # ts-play'; then echo own-members; fi
if [ -f "$a" ]; then
  read -r first <"$a" || :
  case $first in ${DETECTOR_HEADER}) echo detector=ours; a= ;; *) echo detector=unset ;; esac
fi
for f in "$c" $d "$a"; do
  if [ -f "$f" ]; then look "$f"; fi
done`;

/** Reads the configuration files, so that the role does not override the settings of an operator. */
export const askPartitionFiles = defineFact<PartitionFiles>({
  name: 'partition handling in configuration files',
  script,
  parse,
});

function parse({ stdout }: Reply): PartitionFiles {
  const lines = stdout.split('\n');
  const after = (word: string) =>
    lines.find((line) => line.startsWith(`${word}=`))?.slice(word.length + 1) || undefined;
  const [main, advanced, env] = [after('main'), after('advanced'), after('env')];
  const watchdog = after('watchdog')?.split(' ');
  const written = writtenIn(stdout);
  // The tick time in a rabbitmq.conf of ts-play is that of the variables, or goes with them.
  const tickTimes = [...stdout.matchAll(/^tick=(\d+) (.+)$/gm)]
    .map(([, seconds, path = '']) => ({ path, seconds: Number(seconds) }))
    .filter(({ path }) => path !== CONF || !written.includes(CONF));
  const detector = (['ours', 'set', 'unset'] as const).find((each) => lines.includes(`detector=${each}`));
  return {
    ours: after('ours'),
    files: lines.flatMap((line) => {
      const [, value, path] = /^other=(\S+) (.+)$/.exec(line) ?? [];
      return value && path ? [{ path, value }] : [];
    }),
    elsewhere: after('elsewhere'),
    ...(tickTimes.length === 0 ? {} : { tickTimes }),
    ...(detector === undefined ? {} : { detector }),
    ...(watchdog && { watchdog }),
    ...(lines.includes('rejoin=yes') ? { hasRejoin: true as const } : {}),
    ...(lines.includes('client-watchdog') ? { hasClientWatchdog: true } : {}),
    ...(env === undefined ? {} : { env }),
    ...(written.length === 0 ? {} : { written }),
    ...(lines.includes('queue-type') ? { hasQueueType: true } : {}),
    ...(after('members') && { members: Number(after('members')) }),
    ...(lines.includes('own-members') ? { hasOwnMembers: true } : {}),
    ...(main === undefined ? {} : { main }),
    ...(advanced === undefined ? {} : { advanced }),
  };
}
