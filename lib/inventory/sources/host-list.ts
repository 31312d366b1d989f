import { existsSync } from 'node:fs';
import { inputError } from '../../util/errors.ts';
import type { Draft } from '../draft.ts';
import { atPlace } from '../mistakes.ts';
import type { Part } from './formats.ts';
import { expandHosts } from './ranges.ts';

/** Whether `-i` was given a list of hosts, as in Ansible: text with a comma that is not the path of a file. */
export function isHostList(given: string): boolean {
  return given.includes(',') && !existsSync(given);
}

/**
 * The inventory of `-i web1,web2,`: these hosts, in the groups `all` and `ungrouped` unless other sources name them.
 * @throws PlayError of kind `input` for a list without hosts
 */
export function hostListPart(given: string): Part {
  const file = `-i ${given}`;
  const written = given
    .split(',')
    .map((part) => part.trim())
    .filter(Boolean);
  if (written.length === 0) {
    throw inputError('the list of hosts is empty', { where: { file }, next: 'name the hosts: -i web1,web2' });
  }
  const addTo = (draft: Draft) => {
    for (const given of written) {
      const { names, port } = atPlace({ file }, () => expandHosts(given));
      // As in Ansible, a host of an earlier source stays as it is.
      for (const name of names.filter((each) => !draft.hosts.has(each)))
        draft.host(name, draft.ungrouped, { file }, port);
    }
  };
  return { kind: 'hosts', file, isEmpty: false, addTo };
}
