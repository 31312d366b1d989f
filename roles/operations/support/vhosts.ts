import { didYouMean, inputError } from '../../../lib/index.ts';
import { few } from '../../domain/few.ts';

/** Checks the values of `--vhost`. @throws PlayError `input` */
export function refuseUnknownVhosts(given: readonly string[], all: readonly string[]): void {
  const unknown = given.find((name) => !all.includes(name));
  if (unknown === undefined) return;
  const next = didYouMean(unknown, all) ?? `the cluster has ${few(all)}`;
  throw inputError(`--vhost ${unknown}: there is no such virtual host`, { next });
}
