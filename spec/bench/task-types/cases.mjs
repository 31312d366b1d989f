// @ts-check
// Without a case: reboot, postgresPrimary and postgresReplica, which wait for a start.
import { fileCases } from './files.mjs';
import { packageCases } from './packages.mjs';
import { postgresCases } from './postgres.mjs';
import { systemCases } from './system.mjs';

/** Docker comes last, because it changes the firewall. */
export const cases = { ...fileCases, ...packageCases, ...postgresCases, ...systemCases };
