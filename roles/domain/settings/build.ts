import type { HostView, RoleSettings, VarsSchema } from '../../../lib/index.ts';
import { isGiven } from './given.ts';

/** The ends of the variables that only a build from source uses. */
const OF_BUILDS = [
  'version',
  'source',
  'sha256',
  'flags',
  'configure_flags',
  'extra_packages',
  'root',
  'use_installed',
];

/** The first variable of a host that describes a build of a proxy's program. */
export function givenBuildVariable(host: HostView, settings: RoleSettings<VarsSchema>): string | undefined {
  return OF_BUILDS.map((end) => settings.prefix + end).find((name) => isGiven(host, name));
}

/** The default versions of a build. spec/hosts/platform/proxy-sources.spec.ts builds and runs them, from Debian's source packages. */
export const CURRENT = { haproxy: '3.0.11', keepalived: '2.3.4' } as const;
