import type { StepContext } from '../../lib/index.ts';
import { dateFlaw } from '../domain/certificates/dates.ts';
import { RENEW, type Verdict } from '../domain/client-test/evaluate.ts';
import { type Clients, findingsOf, type Scope, tryClients } from '../domain/client-test/try-clients.ts';
import type { Problem } from './causes.ts';
import type { Paths } from './paths.ts';
import type { Seen } from './seen.ts';

/** Logs in at each port. A failure that nothing else explains has to occur twice. */
export async function clientsOf(
  context: Pick<StepContext<unknown>, 'query' | 'group'>,
  scope: Scope,
  paths: Promise<Paths>,
): Promise<Clients> {
  const [first, { faults }] = await Promise.all([tryClients(context, scope), paths]);
  return faults.length === 0 && findingsOf(first.ports, 'broken').length > 0
    ? tryClients(context, scope)
    : first;
}

/** What the logins and the certificates add to the status. */
export function clientFindings({ clients, paths, hosts }: Seen) {
  const all = clients?.ports ?? [];
  const ports = all.filter(({ place }) => !paths.faults.some((text) => text.includes(` at ${place} `)));
  // A certificate that no port serves may be for the other nodes.
  const files = [...hosts].flatMap(([host, { certificateEnds: validTo }]) => {
    const isServed = all.some(
      ({ place, certificates }) => place.endsWith(` of ${host}`) && certificates.length > 0,
    );
    return (validTo && !isServed && dateFlaw({ validTo }, `the certificate of ${host}`)) || [];
  });
  const inFiles = (isFatal: boolean) =>
    files.filter((each) => each.isFatal === isFatal).map(({ text }) => text);
  return {
    wrong: [
      ...[...groupByStep(ports)].flatMap(([next, same]) =>
        findingsOf(same, 'broken').map((text): Problem => ({ text, next, follows: ['address', 'cluster'] })),
      ),
      ...inFiles(true).map((text) => ({ text, next: RENEW })),
    ],
    remarks: [
      ...findingsOf(all, 'expiry'),
      ...inFiles(false),
      ...findingsOf(ports, 'doubt'),
      ...(clients?.omissions ?? []),
    ],
  };
}

/** By next step, the ports with only the findings that have this step. A finding without one has its step in its text. */
function groupByStep(ports: readonly Verdict[]): ReadonlyMap<string, readonly Verdict[]> {
  const steps = new Set(ports.flatMap(({ findings }) => findings.map(({ next = '' }) => next)));
  const only = (step: string) =>
    ports.map((port) => ({ ...port, findings: port.findings.filter(({ next = '' }) => next === step) }));
  return new Map([...steps].map((step) => [step, only(step)]));
}
