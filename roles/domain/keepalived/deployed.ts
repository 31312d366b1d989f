import { defineFact, sh } from '../../../lib/index.ts';
import { fieldsOf } from '../fields.ts';
import { backupDirectory } from '../markers/proxy-backup.ts';
import { type Instance, readSite } from './model.ts';
import { parseKeepalived } from './parse.ts';

/** The configuration of a managed Keepalived, without `keepalived_extra_config`. */
export interface DeployedKeepalived {
  /** The instance of `keepalived_vips` comes first. */
  readonly instances: readonly Instance[];
  /** All virtual IPs, without prefixes. */
  readonly vips: readonly string[];
  /** Whether an interrupted run has left a change unfinished. */
  readonly isUnfinished: boolean;
  /** The SHA-256 of the VRRP password. */
  readonly password: string | undefined;
  /** The port on which it checks HAProxy. */
  readonly checkPort: number | undefined;
  /** With unicast: its own address, and the addresses that it sends advertisements to. */
  readonly unicast: { readonly source: string; readonly peers: readonly string[] } | undefined;
}

/** Undefined unless ts-play has configured Keepalived on the host. No password leaves the host. */
export const askDeployedKeepalived = defineFact<DeployedKeepalived | undefined>({
  name: 'deployed configuration of Keepalived',
  script: sh`d=/etc/keepalived
if grep -qs '^# Written by ts-play' "$d/keepalived.conf"; then
  if [ -d ${backupDirectory('keepalived')} ]; then echo unfinished=yes; fi
  echo "password=$(sed -n 's/^ *auth_pass //p' "$d/auth.conf" | tr -d '"\n' | sha256sum | cut -d' ' -f1)"
  sed -n 's|.*/dev/tcp/127.0.0.1/\([0-9]*\).*|port=\1|p' "$d/check_haproxy"
  sed -e '/^# From keepalived_extra_config/,$d' -e 's/auth_pass[[:space:]]*[^[:space:]]*//' "$d/keepalived.conf"
fi`,
  parse: ({ stdout }) => (stdout === '' ? undefined : parse(stdout)),
});

function parse(output: string): DeployedKeepalived {
  const fields = fieldsOf(output);
  const { instances } = readSite('', parseKeepalived(output, 'keepalived.conf'), () => ({
    hosts: [],
    where: {},
  }));
  const [, source, peers = ''] = /unicast_src_ip (\S+)\s+unicast_peer \{([^}]*)/.exec(output) ?? [];
  return {
    instances,
    vips: instances.flatMap(({ vips }) => vips.map(withoutPrefix)),
    isUnfinished: fields.has('unfinished'),
    password: fields.get('password'),
    checkPort: Number(fields.get('port')) || undefined,
    unicast: source === undefined ? undefined : { source, peers: peers.match(/\S+/g) ?? [] },
  };
}

export function withoutPrefix(vip: string): string {
  return vip.replace(/\/.*/, '');
}
