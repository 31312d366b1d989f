// In Ansible's JSON, `{"__ansible_unsafe": text}` is a text that is no template, and `{"__ansible_vault": text}` an encrypted one.
import { isTemplate } from '../../template/template.ts';
import type { Place } from '../../util/errors.ts';
import { isMap } from '../../util/is-map.ts';
import { taggedSecret } from '../../vault/tags.ts';
import type { Definition } from '../draft.ts';
import type { Value } from '../inventory.ts';
import { markTemplates } from '../vars/templates.ts';

export const UNSAFE = '__ansible_unsafe';
const VAULT = '__ansible_vault';

/** The value that such JSON means, and whether it has a template. @throws PlayError `input` */
export function readMarked(given: unknown, place: Place): Pick<Definition, 'value' | 'template'> {
  if (typeof given === 'string') return { value: given, template: isTemplate(given) ? place : undefined };
  if (typeof given !== 'object' || given === null) return { value: given as Value };
  if (isMap(given) && typeof given[UNSAFE] === 'string') return { value: given[UNSAFE] };
  if (isMap(given) && VAULT in given)
    return { value: taggedSecret('!vault', given[VAULT], place) as unknown as Value };
  const items = Object.entries(given).map(([key, item]) => ({ key, ...readMarked(item, place) }));
  const value = Array.isArray(given)
    ? markTemplates(
        items.map((item) => item.value),
        items.map(({ template }) => ({ template })),
      )
    : markTemplates(Object.fromEntries(items.map((item) => [item.key, item.value])), items);
  return { value, template: items.find(({ template }) => template)?.template };
}
