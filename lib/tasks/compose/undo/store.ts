// The deployments that a host keeps for a rollback. A project's directory has these entries:
//   NAME/     the containers, networks and image tags of the deployment with this name
//   current   `CHECKSUM NAME`: the name of the deployment whose containers have this checksum, or `any` during a change
//   fallback  the name of the previous deployment, until the current deployment is healthy
//   hooks.1.HASH  the `post_start` hooks of the rolling containers with this configuration hash, in format 1
//   request   `NAME SECONDS`: the deployment that a rollback has yet to start
//   retiring  the IDs of the containers that a rolling release is stopping, or keeps as its way back
import { type Script, sh } from '../../../util/sh.ts';
import { findRecords } from '../../support/records.ts';

export const STORE = 'deployments.1';

/** The tags of the kept images have a registry that cannot exist. */
export const REPOSITORY = 'ts-play.invalid/undo';

/**
 * Sets `$home` to the directory of `$project`, and defines functions for its entries. Containers that something else has changed
 * have their checksum as the name. It omits their status, because a crash is no change.
 */
export function defineStore(): Script {
  return sh`${findRecords(STORE)}
home=\${records:-/dev/null}/$project
note() { { printf '%s\n' "$2" >"$home/$1.new" && mv -f "$home/$1.new" "$home/$1"; } 2>/dev/null; }
forget() { [ ! -e "$home/$1" ] || rm -f "$home/$1"; }
checksum() ( rows=$(containers) && { echo "$project"; printf '%s\n' "$rows" | cut -d ' ' -f 2-4 | sort; } | sha256sum | cut -c 1-32 )
current_deployment() (
  sum=$(checksum) || exit
  entry=$(cat "$home/current" 2>/dev/null) || :
  case $entry in "any "* | "$sum "*) echo "\${entry#* }" ;; *) echo "$sum" ;; esac
)
last_healthy() { find "$home/fallback" -mtime -1 -exec cat {} + 2>/dev/null || :; }
seal() { note current "$(checksum) $1" || :; }`;
}
