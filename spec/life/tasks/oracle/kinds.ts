import type { Kind } from './kind.ts';
import { groupKind, userKind } from './kinds/accounts.ts';
import { commandKind } from './kinds/command.ts';
import { directoryKind, fileKind, linkKind, permissionsKind } from './kinds/files.ts';
import { lineKind } from './kinds/line.ts';
import { packagesKind } from './kinds/packages.ts';
import { serviceKind, sysctlKind } from './kinds/system.ts';
import { archiveKind, downloadKind } from './kinds/transfers.ts';

export const kinds: readonly Kind[] = [
  archiveKind,
  commandKind,
  directoryKind,
  downloadKind,
  fileKind,
  groupKind,
  lineKind,
  linkKind,
  packagesKind,
  permissionsKind,
  serviceKind,
  sysctlKind,
  userKind,
];
