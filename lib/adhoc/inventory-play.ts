import { existsSync, readFileSync } from 'node:fs';
import type { InventoryEdit } from '../inventory/edit/move-host.ts';
import type { InProcessPlay, InProcessTask } from '../model/in-process.ts';
import { playSteps } from '../model/operation.ts';
import type { RoleUse } from '../model/role.ts';
import { file } from '../tasks/files/file.ts';
import { failedError } from '../util/errors.ts';
import { writeBytes } from '../util/files/file-bytes.ts';
import { absolutePath } from '../util/working-directory.ts';

/**
 * A play that writes an edited inventory file on the controller. It needs no shell. With `write: false` it only shows
 * the patch. If the edit changes nothing, neither does the play. It warns about the changes that the user must make.
 */
export function inventoryPlay(edit: InventoryEdit, { write }: { readonly write: boolean }): InProcessPlay {
  return {
    name: 'inventory',
    hosts: 'localhost',
    inProcess: true,
    ...(write && edit.byHand === undefined ? {} : { roles: [unwritten(edit, write)] }),
    ...(write ? { tasks: [written(edit)] } : {}),
  };
}

function unwritten({ file: path, patch, byHand }: InventoryEdit, write: boolean): RoleUse {
  return playSteps(
    'inventory-patch',
    [
      ({ report, warn, check }) => {
        if (!write && patch !== '')
          report({ title: `not written to ${path}`, text: patch, data: { path, patch } });
        if (byHand !== undefined) {
          const when = check ? 'after the real run' : 'now, or the next run will undo this one';
          warn(`ts-play can't make this change to ${path}; make it ${when}: ${byHand.join(', and ')}`);
        }
        return () => [];
      },
    ],
    { selfContained: true },
  );
}

function written({ file: given, text: after }: InventoryEdit): InProcessTask {
  const path = absolutePath(given);
  const read = () => (existsSync(path) ? readFileSync(path, 'utf8') : '');
  const before = read();
  const diff = () => {
    const now = read();
    if (before === after || now === after) return [];
    if (now === before) return [{ what: 'content', text: { before, after, path } }];
    throw failedError(`${given} was changed during the run, so it is not overwritten`, {
      next: 'run the same command again',
    });
  };
  const apply = () => writeBytes(path, Buffer.from(after));
  return { ...file({ path, content: after }), inProcess: { diff, apply } };
}
