import type { Inventory } from '../../../inventory/inventory.ts';
import type { Play, Playbook } from '../../../model/play.ts';
import type { RunOptions } from '../../../run/options.ts';
import { withExternalHosts } from '../../../run/prepare/hosts-of.ts';
import { inputError } from '../../../util/errors.ts';
import { externalContext } from './external-context.ts';
import type { ExternalPlaybook } from './jobs.ts';

type Placeholder = Play & { readonly foreignPlaybook: ExternalPlaybook };

/** Replaces each placeholder with the plays of its playbook, and adds their hosts to an unread inventory.
 * @param cleanup keeps the programs until the run has ended @throws PlayError `input` */
export async function withExternalPlays(
  playbook: Playbook,
  options: RunOptions,
  warn: (text: string) => void,
  cleanup?: AsyncDisposableStack,
): Promise<{ readonly playbook: Playbook; readonly inventory: Inventory }> {
  let { inventory } = options;
  const names = new Set(playbook.plays.map((play) => play?.name));
  const expand = async ({
    foreignPlaybook: externalPlaybook,
    name,
    hosts,
    branches = [],
    ...rest
  }: Placeholder) => {
    const [key = hosts === 'all' ? undefined : 'hosts'] = Object.keys(rest);
    if (key) throw inputError(`${key} can't be set on the plays of ${name}`, { next: `set it in ${name}` });
    const opened = await externalPlaybook.open(externalContext(playbook, options));
    if (cleanup) cleanup.defer(() => opened.close());
    else await opened.close();
    if (opened.logins) inventory = withExternalHosts(inventory, opened.logins);
    if (options.roles?.length) warn(`--role skips the playbook ${name}; to select its roles, use --tags`);
    for (const text of opened.warnings) warn(text);
    return opened.plays.map((externalPlay) => ({
      name: uniqueName(externalPlay.name, names),
      hosts: externalPlay.pattern,
      branches,
      foreignPlay: externalPlay,
    }));
  };
  const plays: Play[] = [];
  for (const play of playbook.plays) plays.push(...(isPlaceholder(play) ? await expand(play) : [play]));
  return { playbook: { ...playbook, plays }, inventory };
}

function isPlaceholder(play: Play): play is Placeholder {
  return 'foreignPlaybook' in Object(play);
}

/** Events identify a play by its name, and Ansible names plays after their hosts. */
function uniqueName(wanted: string, taken: Set<string>): string {
  let name = wanted;
  for (let count = 2; taken.has(name); count += 1) name = `${wanted} (${count})`;
  taken.add(name);
  return name;
}
