import type { HostView } from '../../lib/index.ts';
import {
  type FileSetting,
  foreignSettings,
  REMOVE_FOREIGN_SETTING,
} from '../domain/rabbitmq/node/foreign-settings.ts';
import type { Problem } from './causes.ts';

/** The files of others that override what ts-play has written. @param answers by host */
export function foreignSettingProblems(
  brokers: readonly HostView[],
  answers: ReadonlyMap<string, readonly FileSetting[]>,
): readonly Problem[] {
  return brokers.flatMap((host) => {
    const found = answers.get(host.name) ?? [];
    const written = found
      .filter(({ origin, path }) => origin === 'own' && path.endsWith('/rabbitmq.conf'))
      .map(({ key }) => key);
    return foreignSettings(host, found, written).map((text) => ({ text, next: REMOVE_FOREIGN_SETTING }));
  });
}
