import { few } from '../domain/few.ts';
import { brokerReader } from '../domain/rabbitmq/erlang/reader.ts';

/** Why a running broker would refuse a client. */
export interface Admission {
  /** Ports whose listeners are suspended. */
  readonly suspended: readonly number[];
  /** Virtual hosts that don't run on this node. */
  readonly stopped: readonly string[];
  /** Virtual hosts that have as many connections as their limit allows. */
  readonly full: readonly string[];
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
    if (suspended.length > 0)
      texts.add(
        `the broker of ${host} has suspended port ${suspended.join(', ')}: rabbitmqctl resume_listeners`,
      );
    if (stopped.length > 0)
      texts.add(`virtual hosts are down on ${host}: ${few(stopped)}; rabbitmqctl restart_vhost -p NAME`);
    if (full.length > 0)
      texts.add(`virtual hosts have reached their max-connections: ${few(full.toSorted())}`);
  }
  return [...texts];
}
