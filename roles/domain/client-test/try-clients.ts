import type { HostView, StepContext } from '../../../lib/index.ts';
import { withClusterAddresses } from '../cluster-address/resolve.ts';
import { few } from '../few.ts';
import { askGreetings, endpointTitle } from '../haproxy/facts/greeting.ts';
import { drainStates } from '../markers/drained.ts';
import { BROKER_CONFIG, ENTITIES, isLeftOut, JOIN } from '../role-parts.ts';
import { brokerListeners } from '../routes/listener-table.ts';
import { backendsOf, managesHaproxy } from '../settings/haproxy.ts';
import { configSettings } from '../settings/rabbitmq/config.ts';
import { asDeployed } from './deployed.ts';
import { evaluate, type Finding, isReached, type Verdict } from './evaluate.ts';
import { leavesOf, loginOf, type Way, waysOf } from './tours.ts';
import { askVisits, type Visit, type Visits } from './visits.ts';

type Context = Pick<StepContext<unknown>, 'query' | 'group'>;

/** Where to try. */
export interface Scope {
  /** Those whose own ports are tried. */
  readonly brokers: readonly HostView[];
  readonly proxies: readonly HostView[];
  /** Brokers that must not be asked, because they are frozen or starting. */
  readonly without?: readonly HostView[];
  /** The hosts that a run has just configured. The own addresses of other proxies are left out. Missing without a run. */
  readonly configured?: ReadonlySet<string>;
  /** The only virtual IPs to try. Default: all. */
  readonly vips?: readonly string[];
}

export interface Clients {
  readonly ports: readonly Verdict[];
  /** Why something was not tried, one sentence each. */
  readonly omissions: readonly string[];
}

const OBSTACLES = {
  backends: "the brokers' auth_backends don't know the administrator",
  loopback: 'the administrator is one of the loopback_users',
};

/** Goes through each virtual address and each port as a client does. The brokers behind a proxy are its clients. */
export async function tryClients(context: Context, scope: Scope): Promise<Clients> {
  const [{ view, omissions }, proxies] = await Promise.all([
    asDeployed(context, scope),
    withClusterAddresses(context, scope.proxies, 'ssh'),
  ]);
  const found = await visitPorts(
    { query: context.query, group: (name) => context.group(name).map(view) },
    { ...scope, brokers: scope.brokers.map(view), proxies: proxies.map(view) },
  );
  return { ...found, omissions: [...omissions, ...found.omissions] };
}

async function visitPorts(context: Context, scope: Scope): Promise<Clients> {
  const { brokers, proxies, without = [], configured, vips } = scope;
  const isCurrent = ({ name }: HostView) => configured?.has(name) === true;
  const ways = waysOf(context, proxies, configured ? proxies.filter(isCurrent) : proxies, vips);
  const behind = ({ proxies: [proxy] }: Way) => backendsOf(proxy, context);
  const visitors = new Map([...brokers, ...ways.flatMap(behind)].map((host) => [host.name, host]));
  const certificates = leavesOf({ endsAt: 'broker', servers: [...visitors.values()] });
  for (const { name } of without) visitors.delete(name);
  const drained = await drainStates(context, brokers);
  const omissions = new Set<string>();
  const answers = new Map<string, Visits>();
  const visit = async (host: HostView, known?: Pick<Way, 'needsCertificate'>) => {
    const isSame = ({ name }: HostView) => name === host.name;
    const login = loginOf(host);
    const fronts = ways
      .filter((way) => behind(way).some(isSame))
      .map(({ proxies: _, ...target }) => ({ ...target, ...known }));
    const hasTls =
      ways.some(({ tls }) => tls) || host.setting(configSettings, 'rabbit_config_tls_certificate');
    const loginNeedsTls = typeof login === 'object' && login.isAdministrator && Boolean(hasTls);
    const tour = {
      fronts: loginNeedsTls ? fronts.map((front) => ({ ...front, loginNeedsTls })) : fronts,
      withOwn: brokers.some(isSame) && !drained.get(host.name),
      certificates,
      ...(typeof login === 'object' && login),
    };
    const answer = (await context.query([host], askVisits(tour))).get(host.name);
    if (answer?.state === 'failed') omissions.add(`${host.name} could not act as a client: ${answer.why}`);
    if (!answer?.value) return;
    answers.set(host.name, answer.value);
    const why = typeof login === 'string' ? login : answer.value.obstacle && OBSTACLES[answer.value.obstacle];
    if (why)
      omissions.add(
        `no login was tried, because ${why}: set rabbit_clients_user and rabbit_clients_password, or rabbit_clients_login: false`,
      );
  };
  await Promise.all([...visitors.values()].map((host) => visit(host)));
  // A broker that has not restarted yet may still require a client certificate, although the inventory no longer does.
  if (answers.values().some(({ needsCertificate }) => needsCertificate)) {
    const isRefused = ({ name }: HostView) =>
      answers.get(name)?.needsCertificate === false &&
      answers.get(name)?.visits.some(({ isOwn, failure, chain }) => !isOwn && failure && chain.length > 0);
    await Promise.all(
      [...visitors.values()].filter(isRefused).map((host) => visit(host, { needsCertificate: true })),
    );
  }
  if (answers.size === 0) omissions.add('no login was tried, because no broker answers');
  const visitsOf = (host: string) => answers.get(host)?.visits ?? [];
  const fronts = ways.map(async (way) => {
    const place = endpointTitle(way);
    const isThere = (each: Visit) => !each.isOwn && endpointTitle(each) === place;
    const visits = new Map(
      [...visitors.keys()].flatMap((host) =>
        visitsOf(host).flatMap((each) => (isThere(each) ? [[host, each] as const] : [])),
      ),
    );
    const isDead =
      visits.size > 0 && !visits.values().some(isReached) && (await isDeadForProxies(context, way));
    const areCurrent = [...way.proxies, ...(way.tls ? [] : behind(way))].every(isCurrent);
    const verdict = evaluate({ place, protocol: way.protocol, visits, isDead, isCurrent: areCurrent });
    return configured && !way.proxies.every(managesHaproxy) ? asDoubts(verdict) : verdict;
  });
  const own = brokers.flatMap((host) =>
    visitsOf(host.name)
      .filter(({ isOwn }) => isOwn)
      .map((each) =>
        evaluate({
          place: `port ${each.port} of ${host.name}`,
          protocol: each.protocol,
          visits: new Map([[host.name, each]]),
          isDead: false,
          isCurrent: isCurrent(host),
        }),
      ),
  );
  const missing = brokers.flatMap((host) =>
    missingListeners(host, context, answers.get(host.name)?.registered, configured ? 'doubt' : 'broken'),
  );
  return { ports: [...(await Promise.all(fronts)), ...own, ...missing], omissions: [...omissions] };
}

/** The ports that the inventory gives a broker, but that the broker does not know. A run may have postponed or excluded the change. */
function missingListeners(
  broker: HostView,
  context: Context,
  registered: Visits['registered'],
  kind: Finding['kind'],
): readonly Verdict[] {
  if (!registered?.length || [BROKER_CONFIG, JOIN, ENTITIES].some((part) => isLeftOut(broker, part)))
    return [];
  return brokerListeners(broker, context)
    .filter(({ isConfigured, port }) => isConfigured && !registered.includes(port))
    .map(({ owner, port }) => {
      const place = `port ${port} of ${broker.name}`;
      const text = `${owner} is missing at ${place}, although the inventory has it: run ts-play site.ts`;
      return { place, protocol: 'amqp', isLoggedIn: false, certificates: [], findings: [{ kind, text }] };
    });
}

/** No network lies between a proxy and its own port. If it gets no answer at all, a firewall or a route may be the cause. */
async function isDeadForProxies({ query }: Context, way: Way): Promise<boolean> {
  const speaks = way.protocol === 'amqp' && !way.tls ? 'amqp' : 'tcp';
  const answers = await query(way.proxies, askGreetings([{ ...way, speaks }]));
  const reasons = [...answers.values()].map((failures) => failures.get(endpointTitle(way)));
  return reasons.every(Boolean) && reasons.some((why = '') => /refused|closed|not AMQP/.test(why));
}

/** A proxy of others may admit only the real clients, and no run changes it. */
function asDoubts(verdict: Verdict): Verdict {
  const soften = (each: Finding): Finding => (each.kind === 'broken' ? { ...each, kind: 'doubt' } : each);
  return { ...verdict, findings: verdict.findings.map(soften) };
}

/** The texts of one kind. Those that differ only in their place become one. */
export function findingsOf(ports: readonly Verdict[], kind: Finding['kind']): readonly string[] {
  const places = new Map<string, string[]>();
  for (const { place, findings } of ports)
    for (const { text } of findings.filter((each) => each.kind === kind)) {
      const form = text.replace(` ${place}`, ' \n');
      places.getOrInsert(form, []).push(place);
    }
  return [...places].map(([form, all]) => form.replace('\n', () => few(all)));
}
