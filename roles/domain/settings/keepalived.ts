import type { HostView, RoleSettings, VarsOf } from '../../../lib/index.ts';
import { givenBuildVariable } from './build.ts';
import { derivedDefaults } from './derived.ts';
import { isGiven } from './given.ts';
import { keepalivedSchema, keepalivedVars } from './keepalived-schema.ts';

export { keepalivedVars };

export type KeepalivedVars = VarsOf<typeof keepalivedVars>;

export const keepalivedSettings = {
  ...keepalivedSchema,
  defaults: derivedDefaults({
    keepalived_unicast: (host, { proxies }) =>
      [host, ...proxies].every(
        (each) =>
          !isGiven(each, 'keepalived_unicast') || each.setting(keepalivedSchema, 'keepalived_unicast'),
      ),
    keepalived_install: (host) => givenBuildVariable(host, keepalivedSchema) && 'source',
    // An archive without a version is that of the first default.
    keepalived_version: (host) =>
      ['keepalived_source', 'keepalived_sha256'].some((name) => isGiven(host, name)) ? '2.2.7' : undefined,
  }),
} as const satisfies RoleSettings<typeof keepalivedVars>;

/** Whether ts-play installs and configures Keepalived on a host. Otherwise it belongs to others. */
export function managesKeepalived({ setting }: Pick<HostView, 'setting'>): boolean {
  return setting(keepalivedSettings, 'keepalived_install') !== 'keep';
}
