import { type Script, sh } from '../../../../lib/index.ts';
import { fieldsOf } from '../../fields.ts';
import { BROKER_USER } from '../scripts/process.ts';

/** A running broker with another user, home or folder than a package has, such as an unpacked tarball that root has started. */
export interface Foreign {
  readonly user: string;
  /** Contains its cookie. */
  readonly home: string;
  /** The folder of rabbitmqctl. */
  readonly tools: string;
}

/** Prints what {@link foreignIn} reads. Must follow `findBroker`. */
export const printForeign: Script = sh`[ -z "$broker_pid" ] || printf 'foreign-%s\n' "user=$broker_user" "home=$broker_home" "tools=$broker_tools"`;

/** To be spread into the state of a fact: the states of other brokers have no such key, and plans hash them. */
export function foreignIn(stdout: string): { readonly foreign?: Foreign } {
  if (!stdout.includes('foreign-user=')) return {};
  const fields = fieldsOf(stdout);
  const [user = '', home = '', tools = ''] = ['user', 'home', 'tools'].map((name) =>
    fields.get(`foreign-${name}`),
  );
  return { foreign: { user, home, tools } };
}

/** As in `runs as root from /usr/app/rabbitmq`. */
export function foreignText({ user, tools }: Foreign): string {
  return `runs as ${user} from ${tools.replace(/\/sbin$/, '')}`;
}

/** Mode, owner and group that a cookie with this access should have. That of a foreign broker keeps its group. */
export function privateAccess(access: string, foreign: Foreign | undefined): string {
  return foreign ? `400 ${foreign.user} ${access.split(' ').at(-1)}` : `400 ${BROKER_USER} ${BROKER_USER}`;
}

/** Why it may not answer, and how to find out. */
export function silentText(foreign: Foreign): string {
  return `${foreignText(foreign)}, but does not answer with the cookie in ${foreign.home}/.erlang.cookie: see ${foreign.tools}/rabbitmqctl status`;
}
