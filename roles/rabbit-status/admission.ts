import { few } from '../domain/few.ts';
import { brokerReader } from '../domain/rabbitmq/erlang/reader.ts';

/** Why a running broker would refuse a client. A list is null if its query failed. */
export interface Admission {
  /** Ports whose listeners are suspended. */
  readonly suspended: readonly number[] | null;
  /** Virtual hosts that don't run on this node. */
  readonly stopped: readonly string[] | null;
  /** Virtual hosts that have as many connections as their limit allows. */
  readonly full: readonly string[] | null;
}

/** Undefined when the broker does not answer. */
export const askAdmission = brokerReader<[], Admission>('clients:admission', {
  name: 'whether the broker admits clients',
  fresh: true,
})();

/** One sentence for each reason. @param answers by host */
export function refusals(answers: ReadonlyMap<string, Admission | undefined>): readonly string[] {
  const texts = new Set<string>();
  for (const [host, answer] of answers) {
    const { suspended = [], stopped = [], full = [] } = answer ?? {};
    if (!suspended || !stopped || !full)
      texts.add(
        `it is unknown whether the broker of ${host} admits clients, because a query failed: see its log`,
      );
    if (suspended?.length)
      texts.add(
        `the broker of ${host} has suspended port ${suspended.join(', ')}: rabbitmqctl resume_listeners`,
      );
    if (stopped?.length)
      texts.add(`virtual hosts are down on ${host}: ${few(stopped)}; rabbitmqctl restart_vhost -p NAME`);
    if (full?.length) texts.add(`virtual hosts have reached their max-connections: ${few(full.toSorted())}`);
  }
  return [...texts];
}
