import type { Site } from './site.ts';

/** Resources that are no configuration: installed software, which stays for a rollback; and the cookie, which is a login. */
const NO_CONFIGURATION =
  /^((\w+ of )?package|file .*\/(haproxy|keepalived)\/(current|\d[\w.]*-\w+)$|file .*\.erlang\.cookie$)/;

/** Resources of changes that happen once. */
const ACTIONS = ['rabbitmq first start', 'default queue type of virtual hosts with queues'];

/** What a broker runs with if no task has said anything. */
const DEFAULTS = [
  'rabbitmq watchdog: false',
  'rabbitmq partition handling: ignore',
  'rabbitmq tick time: 60',
  'rabbitmq initial members: 3',
];

/** Each part of the configuration, and its value. A folder, and a file without settings, count as missing. */
export function endState({ metadata, machines }: Site): ReadonlyMap<string, string> {
  const parts = [...metadata.items].map(([key, item]): readonly [string, string] => {
    // The password is the login, which stays.
    const { hash: _, defaultQueueType: type, ...rest } = item;
    return [key, JSON.stringify([Object.entries(rest).sort(), type ?? 'classic'])];
  });
  for (const { name, files, states, plugins, rules } of machines) {
    for (const [path, text] of files)
      if (text.replaceAll(/^(#.*|%.*|\[\]\.|\[Service\])$/gm, '').trim() !== '')
        parts.push([`${name}: ${path}`, path.endsWith('.cookie') ? 'the cookie' : withEpmdFirst(text)]);
    for (const [managedItem, value] of states)
      if (
        !/"type":"directory"/.test(value) &&
        !NO_CONFIGURATION.test(managedItem) &&
        !ACTIONS.includes(managedItem) &&
        !DEFAULTS.includes(`${managedItem}: ${value}`)
      )
        parts.push([`${name}: ${managedItem}`, value]);
    for (const plugin of plugins) parts.push([`${name}: plugin ${plugin}`, 'enabled']);
    for (const rule of rules) parts.push([`${name}: firewall ${rule}`, 'open']);
  }
  return new Map(parts);
}

/** No other line of rabbitmq-env.conf reads the address of epmd, so its position has no effect. */
function withEpmdFirst(text: string): string {
  return text.replace(/^([\s\S]*?)^(ERL_EPMD_ADDRESS=.*\n)/m, '$2$1');
}

/** Data, logins with their permissions, and feature flags; with the name that a warning must have. */
const MAY_STAY = [
  /^(?:users|vhosts|feature_flags) "(\w+)"$/,
  /^queues "[\w/]+" "(\w+)"$/,
  /^permissions "[\w/]+" "(\w+)"$/,
  /^\w+: (?:user|group) (\w+)$/,
];

/** How a site differs from a fresh one, apart from what may stay and was named by its last run. */
export function differences(site: Site, fresh: ReadonlyMap<string, string>): readonly string[] {
  const now = endState(site);
  const isNamed = (name: string) =>
    site.warnings.some((text) => /\bstays?\b/.test(text) && text.split(/\W+/).includes(name));
  const stays = (key: string) => {
    const name = MAY_STAY.map((pattern) => pattern.exec(key)?.[1]).find(Boolean);
    // The administrator gets permissions on each virtual host, also on one that stays.
    const [, vhost] = /^permissions "(\w+)" "admin"$/.exec(key) ?? [];
    // So does the role ha-policy give it its policies and its parking queue.
    const [, covered] = /^\w+ "(\w+)" .*"(?:ha-all-|ts-play[.-])/.exec(key) ?? [];
    const named = covered ?? vhost ?? name;
    return !fresh.has(key) && named !== undefined && isNamed(named);
  };
  return [...new Set([...now.keys(), ...fresh.keys()])]
    .filter((key) => now.get(key) !== fresh.get(key) && !stays(key))
    .map((key) => `${key}: ${now.get(key) ?? 'missing'}; on fresh hosts: ${fresh.get(key) ?? 'missing'}`);
}
