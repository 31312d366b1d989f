import type { Vars } from '../domain/settings/rabbitmq/config.ts';
import { isAdvancedManaged } from './advanced.ts';
import type { PartitionFiles } from './partition-files.ts';
import { ADVANCED } from './paths.ts';

/**
 * Whether ts-play wrote an advanced.config that no variable needs any more. It loses its settings, but stays: its change time tells
 * the next step, or the next run, that the broker has to restart.
 */
export function isAdvancedEmptied(own: Vars, files: PartitionFiles | undefined): boolean {
  return (
    !isAdvancedManaged(own) &&
    !own.rabbit_config_keep.includes(ADVANCED) &&
    files?.written?.includes(ADVANCED) === true
  );
}
