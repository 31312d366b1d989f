import { perRun } from '../../util/run-scope.ts';

/** A run of a YAML playbook allows duplicate keys, and the last value applies. Ansible reads the same files and reports them. */
export const duplicateKeys = perRun(() => ({ areAllowed: false }));
