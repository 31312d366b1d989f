import { modeline } from '../schema/modeline.ts';
import type { TemplateContent } from '../shipped.ts';
import { FIRST_COMMANDS, type Project } from './files.ts';
import { withVault } from './vault.ts';

/** The project of a template. Its passwords are in a vault with a new key. */
export function templateProject({ inventory, playbook, passwords }: TemplateContent): Project {
  const text = `${modeline('inventory.schema.json')}\n${inventory}`;
  const project = {
    files: { 'inventory.yml': text, 'site.ts': playbook },
    inventory: text,
    scripts: { lint: /* verbatim */ 'ts-play lint site.ts' },
    next: FIRST_COMMANDS,
  };
  return withVault(project, passwords);
}
