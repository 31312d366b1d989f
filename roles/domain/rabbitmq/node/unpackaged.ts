import { type Script, sh } from '../../../../lib/index.ts';
import { fieldsOf } from '../../fields.ts';
import { BROKER_USER } from './process.ts';

/** A running broker with another user, home or folder than a package has, such as an unpacked tarball that root has started. */
export interface Unpackaged {
  readonly user: string;
  /** Contains its cookie. */
  readonly home: string;
  /** The folder of rabbitmqctl. */
  readonly tools: string;
}

/** Prints what {@link unpackagedIn} reads. Must follow `findBroker`. */
export const printUnpackaged: Script = sh`[ -z "$broker_pid" ] || printf 'foreign-%s\n' "user=$broker_user" "home=$broker_home" "tools=$broker_tools"`;

/** To be spread into the state of a fact. */
export function unpackagedIn(stdout: string): { readonly foreign?: Unpackaged } {
  if (!stdout.includes('foreign-user=')) return {};
  const fields = fieldsOf(stdout);
  const [user = '', home = '', tools = ''] = ['user', 'home', 'tools'].map((name) =>
    fields.get(`foreign-${name}`),
  );
  return { foreign: { user, home, tools } };
}

/** As in `runs as root from /usr/app/rabbitmq`. */
export function unpackagedText({ user, tools }: Unpackaged): string {
  return `runs as ${user} from ${tools.replace(/\/sbin$/, '')}`;
}

/** Mode, owner and group that a cookie with this access should have. That of an unpackaged broker keeps its group. */
export function privateAccess(access: string, unpackaged: Unpackaged | undefined): string {
  return unpackaged
    ? `400 ${unpackaged.user} ${access.split(' ').at(-1)}`
    : `400 ${BROKER_USER} ${BROKER_USER}`;
}

/** Why it may not answer, and how to find out. */
export function silentText(unpackaged: Unpackaged): string {
  return `${unpackagedText(unpackaged)}, but does not answer with the cookie in ${unpackaged.home}/.erlang.cookie: see ${unpackaged.tools}/rabbitmqctl status`;
}
