// A container that has started since a file was changed keeps that version when a rollback restores the file.
import { type Script, sh } from '../../../util/sh.ts';
import { readRow } from '../docker.ts';
import { BINDS, defineIsReplaced } from '../inspect.ts';

/**
 * Sets `$outdated` to the IDs of these containers. A file that has not changed since the deployment was saved is no part of the rollback.
 * `must_double` tells whether a saved container is one of them, and can serve until a copy is healthy. The copy needs its own MAC address.
 */
export function findOutdated(rolling: readonly string[]): Script {
  return sh`${defineIsReplaced}
doubled= outdated=$(labelled | while ${readRow}; do
  docker container inspect --format ${BINDS} "\${name#/}" | while read -r pid target && read -r file; do
    ! is_replaced || [ "$(stat -L -c %Z "$file")" -lt "$(stat -c %Y tags)" ] || docker container inspect --format '{{.Id}}' "\${name#/}"
  done
done | paste -s -d ' ' -)
must_double() {
  has "$outdated" "$id" && [ "$role" = start ] || return 1
  renewed="$renewed $service"
  has ${rolling.join(' ')} "$service" && ! grep -qE '"(HostPort|IPv[46]Address)":"[1-9a-f]' "$name.json" || return 1
  sed -i 's/"MacAddress":"[^"]*"/"MacAddress":""/g' "$name.json" "$name.endpoints"
  doubled="$doubled $id=$name"
}`;
}

/** Frees the names for the copies. */
export const renameDoubled = sh`for each in $doubled; do docker rename "\${each%=*}" "ts-play-outdated-\${each#*=}"; done`;
