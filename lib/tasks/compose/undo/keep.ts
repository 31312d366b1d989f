// Saves the containers before a change. Earlier tasks have already replaced the files, so only Docker knows what is running.
import { lines, type Script, sh } from '../../../util/sh.ts';
import { openRecords } from '../../support/records.ts';
import { printRecord } from '../docker.ts';
import { isFailing } from '../plan.ts';
import type { Project } from '../state.ts';
import { objectTemplate, RAW } from './blueprint.ts';
import { REPOSITORY, STORE } from './store.ts';

/** The limits of the undo records. They also apply if these records are in a custom directory. */
const [MOST, DAYS] = [10, 30];

/** The second line lets Docker choose a subnet, in case another network has taken the old subnet. */
const NETWORK = `${RAW}{{json .}}\n${objectTemplate('.', { IPAM: 'null' })}`;

/** Defines `save ROW TEMPLATE ENDPOINTS VOLUMES MOUNTED` for the fields of a blueprint. It writes to the working directory. */
const defineSave = sh`save() {
  read -r id name service image reference rest <<END
$1
END
  printf '%s\n' "$1" >>containers && docker container inspect --format "$2" "$id" >"$name.json" || exit
  printf %s "$3" >"$name.endpoints" && printf %s "$4" >"$name.volumes" || exit
  while read -r network rest; do
    [ -e "$network.network" ] || docker network inspect --format ${NETWORK} "$network" >"$network.network"
  done <"$name.endpoints"
  count=0
  printf '%s\n' "$copies" | sort -u | while read -r each target; do
    [ "$each" = "$service" ] && ! printf %s "$5" | grep -qFx -e / -e "$target" || continue
    count=$((count + 1))
    ! docker cp "$id:$target" - >"$name.$count.tar" 2>/dev/null || printf '%s\n' "$name.$count.tar $target"
  done >"$name.copies"
  docker image inspect --format '{{range .RepoDigests}}{{println .}}{{end}}' "$image" 2>/dev/null | grep -vF ${REPOSITORY} >"$name.digests" || :
}`;

/** Defines `expire`, which deletes the deployments whose undo records are gone. Docker keeps the last tag of an image in use. */
const defineExpire = sh`is_recorded() { grep -qsFx "\${1##*/}" /var/lib/ts-play/undo/*/*.k* "\${HOME-}"/.local/state/ts-play/undo-*/*/*.k*; }
expire() {
  for each in "$records"/*; do
    count=0
    # shellcheck disable=SC2012
    ls -t "$each"/*/tags | while read -r tags; do
      old=\${tags%/tags} count=$((count + 1))
      if [ "$count" -le ${MOST} ] && [ -z "$(find "$tags" -mtime +${DAYS - 1})" ] && [ -e "$old/containers" ]; then
        if [ ! -e "$old/recorded" ] || is_recorded "$old"; then continue; fi
      fi
      find "$old" -type f ! -name tags -exec rm -f {} +
      used=$(while read -r tag; do docker rmi "$tag" >/dev/null || docker image inspect --format '{{.Id}}' "$tag"; done <"$tags")
      [ -n "$used" ] || rm -rf "$old"
    done
  done 2>/dev/null
}`;

/**
 * Saves the current deployment, and defines `begin_deployment`, which names the next deployment. If a deployment of the last day
 * has never become healthy, its predecessor is saved in its place.
 */
export function keepDeployment(project: Project): Script {
  const { blueprints, copies } = project;
  const text = (items: readonly string[]) => items.map((item) => `${item}\n`).join('');
  const saves = blueprints.map(
    ({ row, template, endpoints, volumes, mounted }) =>
      sh`save ${row} ${template} ${text(endpoints)} ${text(volumes)} ${text(mounted)}`,
  );
  return lines(
    sh`records=$(${openRecords(STORE)}
printf %s "$records") || records=/dev/null
home=$records/$project fallback=
previous=$(current_deployment)`,
    isFailing(project) && sh`fallback=$(last_healthy)`,
    defineSave,
    defineExpire,
    sh`(
umask 077
copies=$(printf %s ${text(copies)}; ${printRecord('copies')})
rm -rf "$home/.new" && mkdir -p "$home/.new" && cd "$home/.new" && true >containers || exit
if [ -s "$home/$fallback/containers" ]; then cp "$home/$fallback"/* . && rm -f recorded || exit; else :`,
    ...saves,
    sh`fi
cat "$home/$previous/tags" >tags 2>/dev/null
while read -r id name service image rest; do
  tag=${REPOSITORY}:$previous-$(printf %.12s "\${image#*:}")
  docker tag "$image" "$tag" 2>/dev/null || warn "undo may not be able to restore service $service, because its image was deleted"
  grep -qFx "$tag" tags || echo "$tag" >>tags
done <containers
! is_recorded "$previous" || true >recorded
rm -rf "\${home:?}/$previous" && mv "$home/.new" "$home/$previous" || exit
expire || :
) || warn "undo will not be able to restore the containers of $project, because they could not be saved in $home"
begin_deployment() {
  deployment=$(echo "$previous $$ $(date +%s)" | sha256sum | cut -c 1-32)
  note fallback "$previous" && note current "any $deployment" || :
}`,
  );
}
