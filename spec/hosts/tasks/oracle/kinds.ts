import type { Kind } from './kind.ts';
import { groupKind, userKind } from './kinds/accounts.ts';
import { gitKind, networkKind, pipKind } from './kinds/applications.ts';
import { commandKind } from './kinds/command.ts';
import { iniSettingKind, replaceKind, textBlockKind } from './kinds/edits.ts';
import { directoryKind, fileKind, linkKind, permissionsKind } from './kinds/files.ts';
import { lineKind } from './kinds/line.ts';
import { packagesKind } from './kinds/packages.ts';
import { authorizedKeyKind, cronKind, hostnameKind, mountKind, timezoneKind } from './kinds/settings.ts';
import { alternativeKind, serviceKind, sysctlKind } from './kinds/system.ts';
import { archiveKind, downloadKind, treeKind } from './kinds/transfers.ts';

export const kinds: readonly Kind[] = [
  alternativeKind,
  archiveKind,
  authorizedKeyKind,
  commandKind,
  cronKind,
  directoryKind,
  downloadKind,
  fileKind,
  gitKind,
  groupKind,
  hostnameKind,
  iniSettingKind,
  lineKind,
  linkKind,
  mountKind,
  networkKind,
  packagesKind,
  permissionsKind,
  pipKind,
  replaceKind,
  serviceKind,
  sysctlKind,
  textBlockKind,
  timezoneKind,
  treeKind,
  userKind,
];
