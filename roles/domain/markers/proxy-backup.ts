export type ServiceName = 'haproxy' | 'keepalived';

/** Holds the previous files of a service while its change is unfinished. The name includes the version of the format. */
export function backupDirectory(service: ServiceName): string {
  return `/var/lib/ts-play/previous-${service}-v1`;
}
