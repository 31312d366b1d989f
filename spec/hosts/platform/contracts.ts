import { type Script, sh } from '../../../lib/index.ts';
import { type TaskCase, type TaskContractOptions, taskContract } from '../../../lib/testing/index.ts';
import { applications, resetApplications } from '../tasks/everyday/applications.ts';
import { resetSettings, settings } from '../tasks/everyday/settings.ts';
import { files } from '../tasks/files.ts';
import { packageCases, resetPackages } from '../tasks/packages.ts';
import { systemReports } from '../tasks/reports/system.ts';
import { resetServices, services } from '../tasks/services.ts';
import { resetSystem, system } from '../tasks/system.ts';
import { transfers } from '../tasks/transfers.ts';
import { RESET, ROOT } from '../tasks/world.ts';

type Cases = readonly [cases: readonly TaskCase[], reset: Script];

/** The cases of the task types by subject, each with the script that removes what they leave. */
export const CASES = {
  files: [files, sh`:`],
  transfers: [transfers, sh`:`],
  system: [[...system, ...systemReports], resetSystem],
  packages: [packageCases, resetPackages],
  // Init scripts need the programs of their distribution, and the systemd of Debian testing does not know them.
  services: [services.filter(({ title }) => !title.includes('init script')), resetServices],
  settings: [settings, sh`${resetSystem}; ${resetSettings}`],
  applications: [applications, sh`${resetSystem}; ${resetApplications}`],
} as const satisfies Record<string, Cases>;

/** Adds a test for each case, in the tier of the surrounding `describe`. */
export function keepsContracts([cases, reset]: Cases, open: TaskContractOptions['open']): void {
  for (const { title, check } of taskContract(cases, { open, watch: [ROOT], reset: sh`${reset}; ${RESET}` }))
    it(title.replace(' @ci', ''), check);
}
