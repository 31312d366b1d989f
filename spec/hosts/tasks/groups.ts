import { type Script, sh } from '../../../lib/index.ts';
import { applications, resetApplications } from './everyday/applications.ts';
import { resetSettings, settings } from './everyday/settings.ts';
import { files } from './files.ts';
import { APT, type HostCase, type Need } from './needs.ts';
import { packageCases, resetPackages } from './packages.ts';
import { fileReports } from './reports/files.ts';
import { packageReports, serviceReports, systemReports } from './reports/system.ts';
import { resetServices, services } from './services.ts';
import { resetSystem, system } from './system.ts';
import { transfers } from './transfers.ts';

/** Cases, the script that removes what they leave, and what they all need. */
export type CaseGroup = readonly [cases: readonly HostCase[], reset: Script, needs?: Need];

/** The cases that list all their changes in /etc. */
export const MAIN_GROUPS: readonly CaseGroup[] = [
  [files, sh`:`],
  [system, resetSystem],
  [packageCases, resetPackages, APT],
  [services, resetServices],
  [settings, sh`${resetSystem}; ${resetSettings}`],
  [applications, sh`${resetSystem}; ${resetApplications}`],
];

export const OTHER_GROUPS: readonly CaseGroup[] = [
  [transfers, sh`:`],
  [fileReports, sh`:`],
  [systemReports, resetSystem],
  [packageReports, resetPackages, APT],
  [serviceReports, resetServices],
];
