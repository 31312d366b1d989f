// A service keeps its hash if only its top-level definitions change. So the host records a revision for such a
// service, which tells a rollback that the containers were replaced.
import { lines, type Script, sh } from '../../util/sh.ts';
import { findRecords, writeRecord } from '../support/records.ts';
import { RECORDS } from './docker.ts';
import { defineFields } from './inspect.ts';

const RECORD = sh`"$records/$project.$service.revision"`;

/** Prints the revision of `$service`: a fingerprint, a dot and a unique suffix. Most services have none. */
export function printRevision(): Script {
  return sh`( ${findRecords(RECORDS)}
[ -z "$records" ] || sed 1d ${RECORD} 2>/dev/null || : )`;
}

/** Records `$revision` for `$service`. */
export function recordRevision(): Script {
  return writeRecord(RECORDS, '/', RECORD, sh`printf '%s\n' "$revision"`);
}

/** Defines `fingerprint`, which prints a checksum of all that `$service` is created from. */
export function defineFingerprint(): Script {
  return lines(
    defineFields,
    sh`fingerprint() (
  config=$(dc config --format json "$service")
  { printf '%s\n' "$config"; variables
    { fields configs file; fields secrets file; } | while read -r file; do stat -L -c '%i %z' "$file" || :; done
  } 2>/dev/null | sha256sum | cut -c 1-32
)`,
  );
}

export function recordNewRevisions(services: readonly string[]): Script {
  return sh`${defineFingerprint()}
for service in ${services}; do
  revision=$(fingerprint).$(date +%s)-$$
  ${recordRevision()}
done`;
}
