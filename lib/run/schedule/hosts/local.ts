import { findPackageJSON } from 'node:module';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { localConnection } from '../../../connection/types/local.ts';
import type { Patience } from '../../../host/lease/busy.ts';
import type { InventoryHost } from '../../../inventory/inventory.ts';
import { orUndefined } from '../../../util/or-undefined.ts';
import { revealValue } from '../../../util/secrets/secret.ts';
import { sha256Of } from '../../../util/sha256.ts';
import { workingDirectory } from '../../../util/working-directory.ts';
import type { RunOptions } from '../../options.ts';

export function isLocal({ vars }: InventoryHost): boolean {
  return localConnection.names.includes(String(orUndefined(() => revealValue(vars['ansible_connection']))));
}

/** Runs on this machine take turns instead of refusing each other. */
export function patienceOn(
  host: InventoryHost,
  { follow, wait }: Pick<RunOptions, 'follow' | 'wait'>,
): Patience {
  return follow ? 'follow' : (wait ?? isLocal(host)) ? 'wait' : 'refuse';
}

/** For the controller as `localhost`: what identifies the playbook's package, or else its folder. */
export function projectOn(host: InventoryHost, playbookFolder = ''): string | undefined {
  if (!['localhost', '127.0.0.1', '::1'].includes(host.name) || !isLocal(host)) return undefined;
  const folder = resolve(workingDirectory(), playbookFolder);
  return sha256Of(orUndefined(() => findPackageJSON('.', pathToFileURL(`${folder}/`))) ?? folder, 12);
}
