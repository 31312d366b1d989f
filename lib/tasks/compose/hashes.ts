// Compose labels a container with the SHA-256 of its service's JSON. `config --hash` does not always give this label: `up` first
// replaces references to services with container IDs, and only older versions include `depends_on` and `profiles`.
import { sha256Of } from '../files/support/checksum.ts';

export interface Hashed {
  readonly deploy?: { readonly replicas?: number };
  readonly network_mode?: string;
  readonly ipc?: string;
  readonly pid?: string;
  readonly volumes_from?: readonly string[];
}

/** Go escapes these characters in JSON. */
const ESCAPED = /[<>&\u2028\u2029]/g;

export function hashOf(value: unknown): string {
  const escaped = (char: string) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return sha256Of(JSON.stringify(value).replaceAll(ESCAPED, escaped));
}

/** The labels that the versions of Compose give to this service, oldest version first. */
export function labelsOf(service: Hashed): readonly [string, string, string] {
  const deploy = service.deploy && { ...service.deploy, replicas: undefined };
  const oldest = { ...service, build: undefined, pull_policy: undefined, scale: undefined, deploy };
  const later = { ...oldest, depends_on: undefined };
  return [hashOf(oldest), hashOf(later), hashOf({ ...later, profiles: undefined })];
}

/** @param idOf returns the ID of a service's first container */
export function withContainerIds(service: Hashed, idOf: (service: string) => string): Hashed {
  const modes = (['network_mode', 'ipc', 'pid'] as const).map((key) => [
    key,
    service[key]?.replace(/^service:(.+)/, (_, name: string) => `container:${idOf(name)}`),
  ]);
  const volumes = service.volumes_from?.map((source) => {
    const [first = '', second] = source.split(':');
    return first === 'container' ? second : idOf(first);
  });
  return { ...service, ...Object.fromEntries(modes), volumes_from: volumes };
}
