import { posix } from 'node:path';
import { directory, file, type Step } from '../../lib/index.ts';
import { askLinks } from '../domain/keepalived/networkd.ts';
import { createdOnHost } from '../domain/ownership/on-host.ts';
import type { KeepalivedVars } from '../domain/settings/keepalived.ts';
import { askSites } from './site.ts';

/** `static` would override a setting that keeps a DHCP address, on which a root file system may depend. `yes` includes all others. */
const CONTENT = `# Written by ts-play (format 1): changes made here are lost.
[Network]
KeepConfiguration=yes
`;

/** systemd-networkd reads the drop-in when it starts. It is not reloaded, because that would reconfigure the interface. */
export const keepAddresses: Step<KeepalivedVars> = async (context) => {
  const [siteOf, links] = await Promise.all([askSites(context), context.query(context.hosts, askLinks)]);
  return (host) => {
    const { interface: main, devices } = siteOf(host);
    const used = [main, ...(devices?.values() ?? [])];
    const options = { tags: ['config'] };
    return [...new Set(used.flatMap((device) => links.get(host.name)?.get(device)?.dropIn ?? []))].flatMap(
      (path) => {
        const dropIn = file({ path, content: CONTENT, owner: 'root', group: 'root', mode: '0644' }, options);
        return [directory({ path: posix.dirname(path) }, options), ...createdOnHost(host, [dropIn], /^/)];
      },
    );
  };
};
