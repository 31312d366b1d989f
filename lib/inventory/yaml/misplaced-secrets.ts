import { inputError, type PlayError } from '../../util/errors.ts';
import { Secret } from '../../util/secrets/secret.ts';
import type { Entry } from '../entry.ts';
import type { YamlFile } from './yaml-file.ts';

/** Secrets where an inventory needs names: only values of variables can be encrypted. */
export function misplacedSecrets(yaml: YamlFile): PlayError[] {
  const found: PlayError[] = [];
  const entries = (entry: Entry) => {
    if (!(entry.value instanceof Secret)) return yaml.entries(entry.value);
    found.push(
      inputError(`"${entry.key}" can't be secret: only the values of variables can`, {
        where: entry.place,
        next: 'encrypt each value, or the whole file: ts-play vault encrypt FILE',
      }),
    );
    return [];
  };
  const readGroup = (group: Entry): void => {
    for (const section of entries(group)) {
      const members = entries(section);
      if (section.key === 'hosts') members.forEach(entries);
      if (section.key === 'children') members.forEach(readGroup);
    }
  };
  yaml.entries(yaml.data).forEach(readGroup);
  return found;
}
