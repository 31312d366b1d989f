import * as ansible from '../../lib/extras/ansible/api.ts';
import * as postgres from '../../lib/extras/postgres/api.ts';

/** The parts above the engine that a playbook can import, by specifier. */
export const optionalModules: Readonly<Record<string, object>> = {
  'ts-play/ansible': ansible,
  'ts-play/postgres': postgres,
};
