import { defineFact, type Script, sh } from '../../lib/index.ts';
import { PROGRAMS } from '../domain/ownership/automatic-updates.ts';

/** The proof's folder on a host. It is on a tmpfs, so a reboot removes it. */
export const FOLDER = '/run/ts-play-prove';
const UNIT = 'ts-play-prove-fault';
const WATCH = 'ts-play-prove-watch';

/** A fault on a host. The host itself ends it after a time limit, also when the controller has stopped. */
export interface Fault {
  readonly on: string;
  /** What happens, such as `its broker is killed`. */
  readonly what: string;
  readonly start: Script;
  readonly undo: Script;
}

/**
 * Starts a fault. It begins after one second, so that the reply can still reach the controller. A systemd unit on the
 * host ends the fault after `seconds`, also when the controller or the network is down.
 */
export function inject({ start, undo }: Fault, seconds: number): Script {
  return sh`mkdir -p ${FOLDER}
cd ${FOLDER}
rm -f began ended
printf '%s\n' 'sleep 1' 'date +%s%3N >began' ${start.reveal()} 'exec sleep infinity' >start
printf '%s\n' ${undo.reveal()} '[ -e ended ] || date +%s%3N >ended' >undo
systemctl stop ${UNIT} 2>/dev/null || :
systemctl reset-failed ${UNIT} 2>/dev/null || :
systemd-run --quiet --collect --unit=${UNIT} --property=WorkingDirectory=${FOLDER} --property=RuntimeMaxSec=${seconds + 1} --property=ExecStopPost=${`/bin/sh ${FOLDER}/undo`} /bin/sh ${FOLDER}/start`;
}

/** Ends all faults and recordings on a host, and removes the proof's files. */
export const undoFaults: Script = sh`systemctl stop ${UNIT} ${WATCH} 2>/dev/null || :
rm -rf ${FOLDER}`;

/** Starts a recording on a host: five times a second, whether it has the address. */
export function watch(vip: string, seconds: number): Script {
  const loop = sh`while :; do
  h=0
  if [ -n "$(ip -o -4 addr show to ${vip})" ]; then h=1; fi
  echo "$(date +%s%3N) $h"
  sleep 0.2
done >ticks`;
  return sh`mkdir -p ${FOLDER}
printf '%s\n' ${loop.reveal()} >${`${FOLDER}/watch`}
systemctl stop ${WATCH} 2>/dev/null || :
systemd-run --quiet --collect --unit=${WATCH} --property=WorkingDirectory=${FOLDER} --property=RuntimeMaxSec=${seconds} /bin/sh ${`${FOLDER}/watch`}`;
}

/** What a host recorded. */
export interface HostNotes {
  /** Start and end of the fault on the host's clock, in milliseconds since the epoch. */
  readonly began: number | undefined;
  readonly ended: number | undefined;
  readonly ticks: readonly { readonly at: number; readonly held: boolean }[];
}

export const askNotes = defineFact({
  name: 'the recording',
  fresh: true,
  script: sh`cd ${FOLDER} 2>/dev/null || exit 0
for f in began ended; do if [ -s $f ]; then echo "$f=$(cat $f)"; fi; done
if [ -r ticks ]; then sed 's/^/tick=/' ticks; fi`,
  parse: ({ stdout }): HostNotes => {
    const field = (name: string) => new RegExp(`^${name}=(\\d+)$`, 'm').exec(stdout)?.[1];
    const [began, ended] = [field('began'), field('ended')];
    return {
      began: began === undefined ? undefined : Number(began),
      ended: ended === undefined ? undefined : Number(ended),
      ticks: [...stdout.matchAll(/^tick=(\d+) ([01])$/gm)].map(([, at, held]) => ({
        at: Number(at),
        held: held === '1',
      })),
    };
  },
});

const SERVICES = Object.values(PROGRAMS).flatMap(({ services }) => services);
const PATH_FILTER = '/proc/sys/net/ipv4/conf/all/rp_filter';

/** A proxy may have no broker. */
const signal = (name: string): Script =>
  sh`for service in ${SERVICES}; do systemctl kill --signal=${name} "$service" 2>/dev/null || :; done`;

/**
 * Pauses a host as a snapshot pauses a virtual machine: the cluster's programs stand still, and no packet leaves or arrives, although
 * the link stays up. Without a route to any sender, the reverse path filter drops all arriving IPv4 and ARP packets. Other programs
 * keep running, because systemd must end the fault, and a stopped watchdog daemon would reboot the host.
 */
export function hostPaused(on: string): Fault {
  return {
    on,
    what: 'it is paused',
    start: sh`${signal('STOP')}
cat ${PATH_FILTER} >filter && echo 1 >${PATH_FILTER} && ip rule add pref 1 blackhole || rm began
ip -6 rule add pref 1 blackhole || :`,
    undo: sh`for family in -4 -6; do ip "$family" rule del pref 1 blackhole || :; done
[ ! -s filter ] || cat filter >${PATH_FILTER}
${signal('CONT')}`,
  };
}
