import { few } from '../../domain/few.ts';
import { type Answer, brokerReader } from '../../domain/rabbitmq/erlang/reader.ts';
import {
  FEATURES,
  type Feature,
  isRejected,
  REJECTIONS,
  type Runtime,
  rejectionOf,
  remedyOf,
} from '../../domain/rabbitmq/versions/rejections.ts';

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

const OVERRIDE = 'To upgrade anyway: -e rabbit_allow_refused_clients=true';

/**
 * What works now, but not with the new versions: one sentence for each reason.
 * @param isOverridden whether only the features that prevent the boot count
 */
export function refusedBy(target: Runtime, nodes: readonly Usage[], isOverridden = false): readonly string[] {
  return FEATURES.flatMap((feature) => {
    const { phase, preventsBoot } = REJECTIONS[feature];
    const permitted = nodes.every((node) => node.permitted.includes(feature)) ? { [feature]: true } : {};
    if (!isRejected(feature, { ...target, permitted }) || (isOverridden && !preventsBoot)) return [];
    const older = nodes.filter(({ version, erlang }) => !isRejected(feature, { version, erlang }));
    const names = [...new Set(older.flatMap(({ found }) => found[feature] ?? []))].sort();
    if (names.length === 0) return [];
    const deploy = phase === 'denied_by_default' ? ' and run site.ts' : '';
    return `${rejectionOf(feature, target)}: ${few(names)}; ${remedyOf(feature)}${deploy}. ${preventsBoot ? 'Otherwise the upgraded broker cannot boot' : OVERRIDE}`;
  });
}

/** The same from the answers of the hosts, including the hosts whose check has failed. @param from the cluster's oldest version */
export function usageProblems(
  from: string,
  target: Runtime,
  answers: ReadonlyMap<string, Answer<Usage>>,
  isOverridden: (host: string) => boolean,
): readonly string[] {
  const usageOf = (hosts: readonly string[]) => hosts.flatMap((host) => answers.get(host)?.value ?? []);
  const hosts = [...answers.keys()];
  const mayFailToBoot = FEATURES.some(
    (each) =>
      REJECTIONS[each].preventsBoot && isRejected(each, target) && !isRejected(each, { version: from }),
  );
  return [
    ...refusedBy(target, usageOf(hosts.filter((host) => !isOverridden(host)))),
    ...refusedBy(target, usageOf(hosts), true),
    ...[...answers].flatMap(([host, answer]) =>
      answer.state === 'failed' && (mayFailToBoot || !isOverridden(host))
        ? `the clients of ${host} could not be checked (${answer.why}). ${mayFailToBoot ? 'See the log of that broker, and run this again' : OVERRIDE}`
        : [],
    ),
  ];
}
