import {
  defineFact,
  type HostView,
  type Reply,
  type Resource,
  type Script,
  type StepContext,
  sh,
} from '../../../../lib/index.ts';
import { resource } from '../../resources.ts';
import { haproxySettings } from '../../settings/haproxy.ts';
import { BACKEND, clientAddress, serverName } from '../names.ts';
import { answerOf, askFunction } from '../socket.ts';

/** The administrative state of a server: `drain` takes no new connections, `maint` also ends those it has. */
export type AdminState = 'ready' | 'drain' | 'maint';

/** A server of the running HAProxy. */
export interface Server {
  readonly backend: string;
  /** Its name in HAProxy, see {@link serverName}. */
  readonly name: string;
  readonly state: AdminState;
  /** Its health check succeeds. It gets clients if its state is `ready`. */
  readonly up: boolean;
}

/** A broker as a HAProxy knows it: by the name of its server, or by its address and AMQP port. */
export interface Broker {
  /** Its name in the inventory. */
  readonly name: string;
  readonly address: string;
  /** Its AMQP port, in addition to 5671 and 5672. */
  readonly port: number;
}

export function brokerOf(host: Pick<HostView, 'name' | 'address' | 'setting'>): Broker {
  const port = host.setting(haproxySettings, 'haproxy_backend_port');
  return { name: host.name, address: clientAddress(host), port };
}

/** A broker by its name in the inventory. A lost one may have been removed there. */
export function brokerNamed({ group }: Pick<StepContext<unknown>, 'group'>, name: string): Broker {
  const host = group('all').find((each) => each.name === name);
  return host === undefined
    ? { name, address: name, port: haproxySettings.vars.properties.haproxy_backend_port.default }
    : brokerOf(host);
}

/**
 * The resource of a task that sets the state of a broker's server. All task types use the same name, so that two tasks that
 * want different states are refused.
 * @param host the broker, by its name in the inventory
 */
export function serverResources(
  host: string,
  state: AdminState,
  backend: string = BACKEND,
): readonly Resource[] {
  return [resource(`haproxy server ${backend}/${serverName(host)}`, state)];
}

/** Prints the servers of one backend, or of all. Fails if HAProxy can't be queried. */
export function askServers(backend?: string): Script {
  return sh`${askFunction}
ask show servers state ${backend ?? []}`;
}

/** The printed servers. Empty if HAProxy doesn't have the backend. @throws Error */
export function parseServers(reply: Reply): readonly Server[] {
  return serversIn(answerOf(reply));
}

/**
 * Prints the servers of a broker in all backends, whatever their names. A HAProxy that ts-play did not configure has names
 * of its own, and perhaps another way to write the address. Fails if HAProxy can't be queried.
 */
export function askServersOf({ name, address, port }: Broker): Script {
  return sh`${askFunction}
rows=$(ask show servers state) || exit
name=${serverName(name)} address=${address} amqp=${port}
ips=" $address $(getent ahosts "$address" 2>/dev/null | cut -d' ' -f1 | tr '\n' ' ') "
printf '%s\n' "$rows" | while read -r id backend number server ip rest; do
  case $id in
    '' | *[!0-9]*) ;;
    *)
      # The port is the 19th column.
      set -- $rest
      case "$server|$ips|\${14:-}" in
        "$name|"* | *" $ip "*"|5671" | *" $ip "*"|5672" | *" $ip "*"|$amqp") ;;
        *) if [ -n "$server" ]; then continue; fi ;;
      esac ;;
  esac
  printf '%s\n' "$id $backend $number $server $ip $rest"
done`;
}

/** Sets the administrative state of all servers of a broker that have the state `from`. Exits with 69 if HAProxy can't be reached. */
export function setServersOf(broker: Broker, from: 'ready' | 'drain', to: AdminState): Script {
  return sh`servers=$( ${askServersOf(broker)} ) || exit
${askFunction}
printf '%s\n' "$servers" | while read -r id backend number server ip up state rest; do
  case $id$state in *[!0-9]* | '' | "$id") continue ;; esac
  if [ $((state & ${MAINTENANCE})) -ne 0 ]; then now=maint
  elif [ $((state & ${DRAIN})) -ne 0 ]; then now=drain
  else now=ready; fi
  if [ "$now" = ${from} ]; then tell set server "$backend/$server" state ${to} </dev/null || exit; fi
done`;
}

/** Whether a broker behind this proxy gets clients: its check succeeds, and it is not drained. */
export const hasWorkingServer = defineFact<boolean>({
  name: 'a working broker behind HAProxy',
  fresh: true,
  script: askServers(BACKEND),
  parse: (reply) => parseServers(reply).some(({ up, state }) => up && state === 'ready'),
});

/** Sets the administrative state of a server. Exits with 69 if HAProxy can't be reached. */
export function setServer(backend: string, host: string, state: AdminState): Script {
  return sh`${askFunction}
tell set server ${`${backend}/${serverName(host)}`} state ${state}`;
}

/** Bits of srv_admin_state that are set by a command or by the configuration. */
const MAINTENANCE = 0x01 | 0x04;
const DRAIN = 0x08;
/** The srv_op_state of a server whose health check succeeds. */
const RUNNING = '2';

/** Parses `show servers state`: a version, a line of column names after `#`, then one line per server. */
function serversIn(text: string): readonly Server[] {
  if (/can't find backend/i.test(text)) return [];
  const rows = text.split('\n').map((row) => row.replace(/^# /, '').split(' '));
  const top = rows.findIndex((row) => row.includes('srv_admin_state'));
  const head = rows[top];
  if (head === undefined) throw new Error(`unexpected answer from HAProxy: '${text}'`);
  const cell = (row: readonly string[], name: string) => {
    const value = row[head.indexOf(name)];
    if (value === undefined)
      throw new Error(`unexpected answer from HAProxy: no ${name} in '${row.join(' ')}'`);
    return value;
  };
  return rows
    .slice(top + 1)
    .filter((row) => row.length > 1)
    .map((row) => ({
      backend: cell(row, 'be_name'),
      name: cell(row, 'srv_name'),
      state: adminState(Number(cell(row, 'srv_admin_state'))),
      up: cell(row, 'srv_op_state') === RUNNING,
    }));
}

function adminState(bits: number): AdminState {
  if (bits & MAINTENANCE) return 'maint';
  return bits & DRAIN ? 'drain' : 'ready';
}
