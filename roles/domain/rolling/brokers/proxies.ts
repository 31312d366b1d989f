import { defineFact, type HostView, type StepContext, sh } from '../../../../lib/index.ts';
import { askFunction } from '../../haproxy/socket.ts';

/** The state of a proxy. */
export interface ProxyState {
  readonly haproxy: boolean;
  /** HAProxy runs, but has no runtime socket with which its servers can be changed. */
  readonly uncontrolled: boolean;
  readonly keepalived: boolean;
  /** Its current IPv4 addresses. */
  readonly addresses: readonly string[];
}

const askProxy = defineFact<ProxyState>({
  name: 'state of the proxy',
  fresh: true,
  script: sh`# Others may have started it without systemd.
if systemctl is-active -q haproxy || grep -qsx haproxy /proc/[0-9]*/comm; then
  echo haproxy
  ${askFunction}
  case $(ask show cli level 2>/dev/null) in *admin*) ;; *) echo uncontrolled ;; esac
fi
systemctl is-active -q keepalived && echo keepalived
ip -o -4 addr show`,
  parse: ({ stdout }) => ({
    haproxy: /^haproxy$/m.test(stdout),
    uncontrolled: /^uncontrolled$/m.test(stdout),
    keepalived: /^keepalived$/m.test(stdout),
    addresses: [...stdout.matchAll(/ inet ([0-9.]+)/g)].map(([, address = '']) => address),
  }),
});

/** The proxies that answer, by name, in the inventory's order. */
export function proxyStates<V>(
  { group, query }: Pick<StepContext<V>, 'group' | 'query'>,
  name: string,
): Promise<ReadonlyMap<string, ProxyState>> {
  return query(group(name), askProxy);
}

/** Whether another proxy works and can take the virtual addresses of this one. */
export function hasSubstitute(host: string, proxies: ReadonlyMap<string, ProxyState>): boolean {
  return [...proxies].some(([name, { haproxy, keepalived }]) => name !== host && haproxy && keepalived);
}

/** The proxies whose servers can be changed while they run. */
export function controlled(proxies: ReadonlyMap<string, ProxyState>): readonly string[] {
  return [...proxies].flatMap(([name, { uncontrolled }]) => (uncontrolled ? [] : [name]));
}

/** Whether a host is a proxy without a broker. */
export function isOnlyProxy({ groups }: HostView, proxyGroup: string): boolean {
  return groups.includes(proxyGroup) && !groups.includes('brokers');
}
