import { few } from '../../domain/few.ts';
import { brokerReader } from '../../domain/rabbitmq/erlang/reader.ts';
import {
  FEATURES,
  type Feature,
  isRejected,
  REJECTIONS,
  type Runtime,
  rejectionOf,
  remedyOf,
} from '../../domain/rabbitmq/rules/rejections.ts';

/** The features that one node uses and a later series rejects. */
export interface Usage {
  readonly version: string;
  readonly erlang?: string;
  /** Deprecated features that its configuration permits. */
  readonly permitted: readonly string[];
  /** Its own clients, and the queues, policies and parameters of the cluster. */
  readonly found: Readonly<Partial<Record<Feature, readonly string[]>>>;
}

export const askUsage = brokerReader<[], Usage>('upgrade:usage', {
  name: 'clients and queues that later versions refuse',
  fresh: true,
});

/** What works now, but not with the new versions: one sentence for each reason. */
export function refusedBy(target: Runtime, nodes: readonly Usage[]): readonly string[] {
  return FEATURES.flatMap((feature) => {
    const permitted = nodes.every((node) => node.permitted.includes(feature)) ? { [feature]: true } : {};
    if (!isRejected(feature, { ...target, permitted })) return [];
    const older = nodes.filter(({ version, erlang }) => !isRejected(feature, { version, erlang }));
    const names = [...new Set(older.flatMap(({ found }) => found[feature] ?? []))].sort();
    if (names.length === 0) return [];
    const deploy = REJECTIONS[feature].phase === 'denied_by_default' ? ' and run site.ts' : '';
    return `${rejectionOf(feature, target)}: ${few(names)}; ${remedyOf(feature)}${deploy}. To upgrade anyway: -e rabbit_allow_refused_clients=true`;
  });
}
