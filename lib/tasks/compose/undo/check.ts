// The handlers that a rollback repeats may restart services, even if the task has changed nothing or was never reached.
import { lines, type Script, sh } from '../../../util/sh.ts';
import { defineCompose, defineContainers, readRow } from '../docker.ts';
import { defineHealth } from '../health.ts';
import { type ComposeWant, DEFAULT_WITHIN, locationOf } from '../want.ts';

/**
 * Waits for the services that are running, or that the rollback has started. If the restored files are missing or invalid, the
 * labels identify the project. An unhealthy service gets time to recover, because a reload does not reset its status.
 */
export function awaitRestoredProject(want: ComposeWant): Script {
  const location = locationOf(want);
  const filter = `label=com.docker.compose.project.working_dir=${location.path}`;
  return lines(
    sh`command -v docker >/dev/null || exit 0`,
    defineCompose(location, want),
    defineContainers(),
    defineHealth(sh`echo "service $service $1: see docker logs $name"`, sh`suspect 5`),
    sh`give_up() { exit 1; }
within=${want.within ?? DEFAULT_WITHIN} project=${want.project ?? ''} jobs=${(want.jobs ?? []).join(' ')} enabled=
if config=$(dc config --format json 2>/dev/null); then
  project=$(printf '%s\n' "$config" | sed -n 's/^  "name": "\(.*\)",*$/\1/p')
  jobs="$jobs $(printf '%s\n' "$config" | sed -n '/"condition": "service_completed_successfully"/{x;p;};h' | cut -d '"' -f 2 | tr '\n' ' ')"
  enabled=$(dc config --services 2>/dev/null | tr '\n' ' ')
fi
[ -n "$project" ] || project=$(docker ps --all --filter ${filter} --format '{{.Label "com.docker.compose.project"}}' | head -n 1)
[ -n "$project" ] || exit 0
rows=$(containers)
services=$(printf '%s\n' "$rows" | while ${readRow}; do
  [ -n "$name" ] && [ "$status" != created ] && has "\${enabled:-$service}" "$service" || continue
  since=$(date -u -d "$(printf %.19s "$started" | tr T ' ')" +%s)
  if has 'running restarting' "$status" || [ "$since" -ge "\${undo_began:-0}" ]; then printf '%s ' "$service"; fi
done)
await`,
  );
}
