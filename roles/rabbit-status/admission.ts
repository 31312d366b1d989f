import { few } from '../domain/few.ts';
import { brokerReader } from '../domain/rabbitmq/erlang/reader.ts';
import { type Problem, withStep } from './causes.ts';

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

/** One problem for each reason. @param answers by host */
export function refusals(answers: ReadonlyMap<string, Admission | undefined>): readonly Problem[] {
  const problems = [...answers].flatMap(([host, answer]) => {
    const { suspended = [], stopped = [], full = [] } = answer ?? {};
    return [
      (!suspended || !stopped || !full) &&
        withStep(
          `it is unknown whether the broker of ${host} admits clients, because a query failed`,
          'see its log',
        ),
      suspended?.length &&
        withStep(
          `the broker of ${host} has suspended port ${suspended.join(', ')}`,
          'rabbitmqctl resume_listeners',
        ),
      stopped?.length &&
        withStep(
          `virtual hosts are down on ${host}: ${few(stopped)}`,
          'rabbitmqctl restart_vhost -p NAME',
          '; ',
        ),
      full?.length && {
        text: `virtual hosts have reached their max-connections: ${few(full.toSorted())}`,
        next: 'close connections, or raise max-connections in the limits of rabbit_entities_vhosts and run ts-play site.ts',
      },
    ].flatMap((problem) => problem || []);
  });
  return [...new Map(problems.map((problem) => [problem.text, problem])).values()];
}
