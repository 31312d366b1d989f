import { type Change, defineTask, lines, sh, type TaskType } from '../../lib/index.ts';
import { FIRST_START } from '../domain/rabbitmq/boot/restarted.ts';
import { writer } from '../domain/rabbitmq/erlang/writer.ts';
import { classify } from '../domain/rabbitmq/membership/classify.ts';
import type { FounderView } from '../domain/rabbitmq/membership/founding-node.ts';
import { BROKER_SERVICE, underLock } from '../domain/rabbitmq/node/commands.ts';
import { putAside } from '../domain/rabbitmq/node/data-folder.ts';
import { askBroker, type Snapshot } from '../domain/rabbitmq/node/snapshot.ts';
import { resource } from '../domain/resources.ts';

export interface FormationWant {
  readonly host: string;
  /** The founding node, whose cluster peer discovery should find. */
  readonly founder: FounderView;
  readonly harmlessUsers: readonly string[];
}

/**
 * Prepares a broker for peer discovery. Brokers use it only on their first start, but the package starts them during
 * installation, each on its own. So the database of an empty broker is moved aside (not deleted), and its next start
 * is a first start again.
 */
export const blank = defineTask<FormationWant, Snapshot>({
  name: 'rabbit-blank',
  title: () => 'broker ready for peer discovery',
  resources: ({ founder }) => [resource(FIRST_START, founder.node)],
  fact: () => askBroker,
  diff(state, want) {
    const { standing, reason } = classify(state, want.founder, want.harmlessUsers);
    if (state.node === want.founder.node || standing === 'blank') return [];
    if (standing === 'empty') return [{ what: 'database', from: reason, to: 'none' }];
    if (standing === 'member' || standing === 'half-joined') return [];
    throw new Error(
      `${want.host} can't join by peer discovery, which works only for brokers without data: ${reason}; remove rabbit_config_peer_discovery and use the role rabbit-join, which lists the options`,
    );
  },
  apply: () => lines(underLock, putAside),
} satisfies TaskType<FormationWant, Snapshot>);

const member = defineTask<FormationWant, Snapshot>({
  name: 'rabbit-discovered',
  title: ({ founder }) => `joined ${founder.node} by peer discovery`,
  // The same resource as in the role rabbit-join, which runs later and then has nothing left to do.
  resources: ({ founder }) => [resource('rabbitmq membership', `${founder.node} disc`)],
  fact: () => askBroker,
  diff(state, want): readonly Change[] {
    const { standing, reason } = classify(state, want.founder, want.harmlessUsers);
    if (state.node === want.founder.node || standing === 'member' || standing === 'half-joined') return [];
    return [{ what: 'membership', from: reason, to: want.founder.node }];
  },
  apply: () =>
    lines(
      underLock,
      sh`systemctl --no-ask-password start ${BROKER_SERVICE} </dev/null`,
      writer.awaitStartup(300),
    ),
} satisfies TaskType<FormationWant, Snapshot>);

/** Nodes start one at a time, so that each finds the earlier ones. */
export function discovered(want: FormationWant) {
  return member(want, { oneAtATime: 'rabbit-discovery' });
}
