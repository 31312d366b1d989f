import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { entriesOf } from '../../util/files/folders.ts';
import { orUndefined } from '../../util/or-undefined.ts';

/** Where playbooks usually are, relative to the project. */
const FOLDERS = ['.', 'playbooks'];
const CODE = /(?<!\.d|\.spec|\.test)\.[cm]?[jt]s$/;
/** Its default export makes a file a playbook. */
const PLAYBOOK =
  /^\s*(?:export default|module\.exports\s*=)\s+define(?:Parametric)?Playbook\(|^export \{ default \} from ['"]ts-play\/playbooks\//m;

/** The playbooks in a project, relative to its folder. */
export function findPlaybooks(project: string): readonly string[] {
  return FOLDERS.flatMap((folder) => playbooksIn(project, folder));
}

/** The playbooks directly in a folder, found by their text: loading all of them would take too long. */
export function playbooksIn(project: string, folder: string): readonly string[] {
  return entriesOf(join(project, folder))
    .filter((name) => CODE.test(name))
    .map((name) => join(folder, name))
    .filter((path) => orUndefined(() => PLAYBOOK.test(readFileSync(join(project, path), 'utf8'))))
    .sort();
}
