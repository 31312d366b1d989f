import { few } from '../domain/few.ts';
import { readDefinitions } from '../domain/rabbitmq/entities/definitions.ts';
import { type Entity, leftOut, lookupsOf } from '../domain/rabbitmq/entities/entity.ts';
import type { IsTaken } from '../domain/rabbitmq/entities/taken-by-join.ts';
import type { Entities } from '../domain/rabbitmq/facts/entities.ts';
import { resourceNames } from '../domain/resources.ts';

/**
 * The entities of a definitions file, without those that the inventory manages. Those get a warning if the cluster has other values
 * than the file.
 */
export function entitiesOfFile(path: string, isTaken: IsTaken): readonly Entity[] {
  const all = readDefinitions(path);
  const taken = new Set(all.filter((each) => resourceNames(each).some(isTaken)));
  if (taken.size === 0) return all;
  const warning = (state: Entities) => {
    const titles = [...taken]
      .filter((each) => each.refusal?.(state) || each.differences(state).length > 0)
      .map(({ title }) => title);
    return titles.length === 0 ? [] : [`the inventory takes precedence over ${path} for: ${few(titles)}`];
  };
  return [
    ...all.filter((each) => !taken.has(each)),
    { ...leftOut(path, warning), lookups: lookupsOf([...taken]) },
  ];
}
