import { file, type RoleHost, type Task } from '../../../lib/index.ts';
import { keepUnmanaged } from '../own-files.ts';
import { HEALTH_URI, WITHOUT_BROKER } from '../settings/haproxy/monitor.ts';
import { haproxySettings } from '../settings/haproxy.ts';
import type { KeepalivedVars } from '../settings/keepalived.ts';

/** The script with which Keepalived checks HAProxy. */
export const CHECK = '/etc/keepalived/check_haproxy';

/** Writes the script. @param rank how many proxies have a higher priority */
export function checkScriptTask(host: RoleHost<KeepalivedVars>, rank: number): Task {
  const content = checkScript(checkOf(host, rank));
  return file(
    { path: CHECK, content, owner: 'root', group: 'root', mode: '0755', ...keepUnmanaged },
    { tags: ['config'] },
  );
}

/** What the check script checks. */
export interface Check {
  /** The health port of HAProxy. */
  readonly port: number;
  /** The seconds without a broker after which the check fails. Different on each proxy, so that they don't fail together. */
  readonly after: number;
  /** For how many seconds the check then fails. */
  readonly release: number;
}

/** A proxy that still has no broker offers the addresses again after this many seconds. */
const AGAIN = 300;

/**
 * The script that checks HAProxy. It waits less than a second for the answer. HAProxy answers 503 when it has had no broker
 * for some time. Then the check fails for a few seconds, so that a proxy with a broker takes the addresses. With nopreempt
 * they stay there. After that it succeeds: if no proxy has a broker, one of them still holds the addresses. It fails again
 * every five minutes, because another proxy may have a broker by then.
 */
export function checkScript({ port, after, release }: Check): string {
  // Not negative: the remainder of a negative number would be less than `release`.
  const shift = AGAIN - (after % AGAIN);
  return `#!/bin/bash
# Written by ts-play (role keepalived-build): changes made here are lost.
# Succeeds while HAProxy answers on its health port, except for some seconds in ${AGAIN} while it has no broker.
# These seconds are different on each proxy, so that one of them always holds the addresses.
# With the argument "haproxy" it only checks HAProxy, with "brokers" it fails as long as HAProxy has no broker.
exec 3<>/dev/tcp/127.0.0.1/${port} || exit 1
cat >&3 <<<$'GET ${HEALTH_URI} HTTP/1.0\\r\\n\\r'
read -r -t 0.8 status <&3
[[ $status == 'HTTP/1.'?' 200 '* ]] && exit 0
while read -r -t 0.1 name value <&3 && [[ $name == *: ]]; do
  [[ \${name,,} == ${WITHOUT_BROKER}: ]] || continue
  case $1 in
    haproxy) exit 0 ;;
    brokers) exit 1 ;;
    *) exit $(((\${value%$'\\r'} + ${shift}) % ${AGAIN} < ${release})) ;;
  esac
done
exit 1
`;
}

/**
 * While HAProxy has no broker, the check fails often enough to count. The next proxy's fails only when this one can hold the
 * addresses again, even if this one noticed later that all brokers are down.
 */
export function checkOf(host: RoleHost<KeepalivedVars>, rank: number): Check {
  const { keepalived_check_interval: interval, keepalived_check_fall: fall } = host.vars;
  const release = (fall + 1) * interval;
  const recovery = host.vars.keepalived_check_rise * interval;
  const later = Math.ceil(host.setting(haproxySettings, 'haproxy_check_inter') / 1000) + interval;
  return {
    port: checkPort(host),
    after: host.setting(haproxySettings, 'haproxy_health_grace') + rank * (release + recovery + later),
    release,
  };
}

/** The health port of HAProxy: keepalived_check_port, otherwise the host's haproxy_health_port. */
export function checkPort(host: RoleHost<KeepalivedVars>): number {
  return host.vars.keepalived_check_port ?? host.setting(haproxySettings, 'haproxy_health_port');
}
