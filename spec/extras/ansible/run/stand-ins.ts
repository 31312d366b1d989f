// Roles and plays whose program is a function.

import { Readable } from 'node:stream';
import { standIn } from '../../../../lib/extras/ansible/play/stand-in.ts';
import type { ExternalHost, RunnablePlay, RunnableRole } from '../../../../lib/extras/ansible/run/jobs.ts';
import { type Connection, sh } from '../../../../lib/index.ts';
import { asRoleUse } from '../../../../lib/model/role.ts';
import { names, role } from '../../../run/site.ts';

export const command: Parameters<ExternalHost['run']>[0] = {
  title: 'module',
  script: sh`echo module`,
  signal: new AbortController().signal,
};

export const externalRole = (run: RunnableRole['run'], more: Partial<RunnableRole> = {}) =>
  asRoleUse({
    ...role('a', async () => () => [standIn(() => 'module')])(),
    foreign: { program: 'other', check: () => [], run, ...more },
  });

/** The placeholder of a playbook with the play `other`, which has the role `a`. */
export function externalPlay(run: RunnablePlay['run'], more: Partial<RunnablePlay> = {}) {
  const play: RunnablePlay = {
    file: 'site.yml',
    name: 'other',
    pattern: 'web',
    hosts: names,
    roles: ['a'],
    tasks: [],
    startNames: ['module'],
    tags: ['own'],
    hasIncludes: false,
    standIn: standIn(() => 'module'),
    run,
    ...more,
  };
  return {
    hosts: 'all',
    foreignPlaybook: { open: async () => ({ plays: [play], warnings: [], async close() {} }) },
  };
}

/** Lets a simulated host answer the commands of a program, which a real host starts with the settings of a login. */
export function relaying(host: Connection): Connection {
  const plain = (chunk: Uint8Array) =>
    Buffer.from(String(chunk).replace('relay with_host_settings', 'relay'));
  return {
    close: () => host.close(),
    run: (line, options) =>
      host.run(line, {
        ...options,
        stdin: (options?.stdin ?? []).map((part) => (part instanceof Readable ? part.map(plain) : part)),
      }),
  };
}
