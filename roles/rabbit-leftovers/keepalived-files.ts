import { defineFact, type HostView, sh } from '../../lib/index.ts';
import { RESET } from '../domain/keepalived/connections.ts';
import { isDropIn, keepalivedLinks } from '../domain/keepalived/networkd.ts';
import { backupDirectory } from '../domain/markers/proxy-backup.ts';
import { hasResource } from '../domain/resources.ts';
import { keepalivedSettings, managesKeepalived } from '../domain/settings/keepalived.ts';
import { type Context, isIn, narrowed } from './scope.ts';

/** The rollback of an unfinished change restores the configuration in the backup. */
const needsReset = defineFact<boolean>({
  name: 'whether Keepalived runs the reset script',
  script: sh`grep -rlsF ${`"${RESET} `} /etc/keepalived/keepalived.conf ${backupDirectory('keepalived')}`,
  parse: ({ stdout }) => stdout !== '',
});

export function isKeepalivedFile(path: string): boolean {
  return path === RESET || isDropIn(path);
}

/** Whether a file of keepalived-build stays. Keepalived does not start without a script that its configuration names. */
export async function isKeepalivedFileNeeded(
  path: string,
  host: HostView,
  context: Context,
): Promise<boolean> {
  if (!isIn(narrowed(context, 'proxy').playHosts, host) || !managesKeepalived(host)) return true;
  if (path === RESET) {
    if (host.setting(keepalivedSettings, 'keepalived_reset_connections')) return true;
    // Check mode has predicted the new configuration.
    if (context.pending(host.name).some((each) => hasResource(each, 'file /etc/keepalived/keepalived.conf')))
      return false;
    return (await context.query([host], needsReset)).get(host.name) !== false;
  }
  if (!host.setting(keepalivedSettings, 'keepalived_networkd_keep_addresses')) return false;
  const link = (await keepalivedLinks(context, [host])).get(host.name);
  return link === undefined || link.dropIn === path;
}
