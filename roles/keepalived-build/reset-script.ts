import { posix } from 'node:path';
import { directory, file, type RoleHost, sh, type Task } from '../../lib/index.ts';
import { RESET } from '../domain/keepalived/connections.ts';
import { createdOnHost } from '../domain/ownership/on-host.ts';
import { connectionFunctions } from '../domain/rolling/release.ts';
import type { KeepalivedVars } from '../domain/settings/keepalived.ts';

/** Without an address, the filter would select all connections of the host. */
const SCRIPT = sh`[ "$#" -gt 0 ] || exit 2
filter=''
for vip; do filter="\${filter:+$filter or }src $vip"; done
${connectionFunctions(sh`"$filter"`)}
end_connections`;

/** Writes the script of `keepalived_reset_connections`. */
export function resetTasks(host: RoleHost<KeepalivedVars>): readonly Task[] {
  if (!host.vars.keepalived_reset_connections) return [];
  const content = `#!/bin/sh
# Written by ts-play (role keepalived-build): changes made here are lost.
# Ends the TCP connections to the virtual IPs that are its arguments.
${SCRIPT.reveal()}
`;
  const [access, options] = [{ owner: 'root', group: 'root', mode: '0755' }, { tags: ['config'] }];
  return [
    directory({ path: posix.dirname(RESET), ...access }, options),
    ...createdOnHost(host, [file({ path: RESET, content, ...access }, options)], /^/),
  ];
}
