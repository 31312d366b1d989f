import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { loginVariable, withConnectionVars } from '../../../connection/host-login.ts';
import { changedLogins } from '../../../features/mistakes/task-mistakes.ts';
import type { InventoryHost } from '../../../inventory/inventory.ts';
import type { LoginVars } from '../../../model/external.ts';
import { uploadedPath } from '../../../model/task.ts';
import { failed } from '../../../run/converge/failures.ts';
import type { Shells } from '../../../run/schedule/hosts/shells.ts';
import type { Running } from '../../../run/schedule/running.ts';
import { revealValue } from '../../../util/secrets/secret.ts';
import { sh } from '../../../util/sh.ts';
import type { ExternalHost } from './jobs.ts';
import { relayAs } from './relay-as.ts';

/** The host with the variables that differ from its own. Without any, the program shares the connection of typed tasks. */
export function withLoginVars(host: InventoryHost, login: LoginVars, running: Running): InventoryHost {
  return withConnectionVars(host, differing(host, login, running));
}

/** Records how tasks of the program have changed the login of a host, so that no typed task runs with the earlier one. */
export function noteChangedLogin(host: InventoryHost, settings: LoginVars, running: Running): void {
  const names = Object.keys(differing(host, settings, running));
  const text = `an Ansible task has changed ${names.join(', ')}, but typed tasks keep the earlier login: set it in the inventory`;
  changedLogins().set(host.name, names.length > 0 ? [text] : []);
}

function differing(host: InventoryHost, login: LoginVars, { connections }: Running): LoginVars {
  const differs = ([name, value]: readonly [string, unknown]) => {
    try {
      const own =
        name === 'ansible_user' && !loginVariable(host)
          ? connections.route(host).user
          : revealValue(host.vars[name]);
      return String(own) !== String(value);
    } catch {
      // Its template needs variables that only the program has.
      return true;
    }
  };
  return Object.fromEntries(Object.entries(login).filter(differs));
}

/** A host for another program. It is contacted by the first call. */
export function lentHost(
  host: InventoryHost,
  shells: Shells,
  { connections, options, pool }: Running,
): ExternalHost {
  // The program may be waiting for the host to come up.
  pool.allowRetry(host);
  const cut = (how: string) =>
    failed(how === 'died' ? 'a command has killed the shell on the host' : 'a command has timed out');
  return {
    login: connections.route(host).user,
    logIn: (seconds, signal) => pool.logIn(host, seconds, signal),
    async run({ user, ...command }) {
      const reply = await relayAs(shells, host, user, { ...command, isChange: !options.check });
      if (typeof reply === 'string') throw cut(reply);
      return reply;
    },
    async put(title, from, to) {
      const hash = createHash('sha256');
      for await (const chunk of createReadStream(from)) hash.update(chunk);
      const upload = { from, sha256: hash.digest('hex') };
      const apply = { script: sh`cat <${uploadedPath(upload)} >${to}`, uploads: [upload] };
      const { session } = await shells.forUser(host, undefined);
      for (;;) {
        const { reply } = await session.apply({ title, apply }, []);
        if (typeof reply === 'object') return reply;
        if (reply !== 'outdated') throw cut(reply);
      }
    },
    async get(from, to) {
      await (await shells.forUser(host, undefined)).session.download(from, to);
    },
  };
}
