import type { Reply } from '../../model/fact.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { defineCompose, defineContainers, down, makeTemporary } from './docker.ts';
import { containersToStop, outdatedServices, planOf } from './plan.ts';
import { recordNewRevisions } from './revision.ts';
import { defineStart, EXPLAINED, quoteLog } from './start.ts';
import type { Project } from './state.ts';
import { discardRequest } from './undo.ts';
import { type ComposeWant, DEFAULT_WITHIN, locationOf, mayFetch, type RegistryLogin } from './want.ts';

const UNCHANGED = 'all containers are up to date';

/** Every image is on the host before the first container is touched. */
export function apply(want: ComposeWant, project: Project): Script {
  const { name, services, containers, defined } = project;
  const prepare = lines(sh`project=${name}`, discardRequest());
  if (want.state === 'absent') return lines(prepare, down(want.removeVolumes ? ['--volumes'] : []));
  const names = (some: readonly { readonly name: string }[]) => some.map((each) => each.name);
  const obsolete = names(containers.filter(({ service }) => !defined.includes(service)));
  const plan = planOf(project, want);
  const stuck = names(plan.flatMap((step) => containersToStop(step, project)));
  const outdated = outdatedServices(project);
  return lines(
    prepare,
    sh`services=${names(services).join(' ')} jobs=${names(services.filter(({ isJob }) => isJob)).join(' ')}
hashes=${services.map((each) => `${each.name} ${each.hash}`).join('\n')} within=${want.within ?? DEFAULT_WITHIN}`,
    defineCompose(locationOf(want), want),
    defineContainers(),
    defineStart(quoteLog),
    fetchImages(want, project),
    selectServices(want, project),
    plan.length === 0 && sh`if [ -z "$selected" ]; then echo ${UNCHANGED}; exit; fi`,
    obsolete.length + stuck.length > 0 && sh`docker stop ${obsolete} ${stuck} >/dev/null`,
    obsolete.length > 0 && sh`docker rm ${obsolete} >/dev/null`,
    outdated.length > 0 && recordNewRevisions(outdated),
    sh`# shellcheck disable=SC2086
[ -z "$replaced" ] || renew $replaced
# shellcheck disable=SC2086
[ -z "$selected" ] || start $selected`,
  );
}

/**
 * Sets `$selected` to the services of the plan, and `$replaced` to the selected services that get new containers. Both include
 * the services that a fetched image changes.
 */
function selectServices(want: ComposeWant, project: Project): Script {
  const select = (services: Project['services']) => {
    const steps = planOf({ ...project, services }, want).filter(({ service }) =>
      project.defined.includes(service),
    );
    const names = (some: typeof steps) => some.map(({ service }) => service).join(' ');
    return {
      selected: names(steps),
      replaced: names(steps.filter(({ action }) => action.endsWith('created'))),
    };
  };
  const planned = select(project.services);
  const imageIds = new Map(mayFetch(want) ? project.services.map((each) => [each.image, each.imageId]) : []);
  return lines(
    sh`selected=${planned.selected} replaced=${planned.replaced}`,
    ...[...imageIds].map(([image, id = '']) => {
      const { selected, replaced } = select(
        project.services.map((each) => (each.image === image ? { ...each, imageId: 'new' } : each)),
      );
      return (
        replaced !== '' &&
        sh`[ "$(docker image inspect --format '{{.Id}}' ${image})" = ${id} ] || selected="$selected "${selected} replaced="$replaced "${replaced}`
      );
    }),
  );
}

function fetchImages({ pull, build, logins = [] }: ComposeWant, { services }: Project): Script | false {
  const built = services.filter(({ isBuilt, imageId }) => isBuilt && (build === 'always' || !imageId));
  const pulled = services
    .filter(({ isPulled, imageId }) => isPulled && (pull === 'always' || !imageId))
    .filter(({ isBuilt }) => !(isBuilt && build === 'always'));
  const explain = (what: string) =>
    sh`{ echo ${`${what}, so no container was changed`}; exit ${EXPLAINED}; }`;
  const pulledImages = [...new Set(pulled.map(({ image }) => image))].join(', ');
  return (
    built.length + pulled.length > 0 &&
    lines(
      logins.length > 0 && TEMPORARY_CONFIG,
      ...logins.map((each) => sh`${logIn(each)} || ${explain(`the login to ${each.registry} failed`)}`),
      pulled.length > 0 &&
        sh`dc pull ${pulled.map(({ name }) => name)} 2>&1 || ${explain(`the pull of ${pulledImages} failed`)}`,
      ...built.map(({ name, image }) => {
        const script = sh`dc build ${name} 2>&1 || ${explain(`the build of service ${name} failed`)}`;
        return build === 'always' ? script : sh`docker image inspect ${image} >/dev/null 2>&1 || ${script}`;
      }),
    )
  );
}

/** `docker login` writes to a copy of the user's configuration, which has the same plugins, contexts and other logins. */
const TEMPORARY_CONFIG = sh`original=\${DOCKER_CONFIG:-\${HOME-}/.docker}
${makeTemporary()}
for entry in "$original"/*; do
  if [ "$entry" = "$original/config.json" ]; then cat "$entry" >"$temporary/config.json"
  elif [ -e "$entry" ]; then ln -s "$entry" "$temporary/"; fi
done
export DOCKER_CONFIG="$temporary"`;

/** The output of a successful login is only a warning about the temporary file. */
function logIn({ registry, user, password }: RegistryLogin): Script {
  return sh`said=$(printf %s ${password} | docker login --username ${user} --password-stdin ${registry} 2>&1) || ! printf '%s\n' "$said"`;
}

export function failure({ code, stdout }: Reply): string | undefined {
  if (code === 0) return undefined;
  return code === EXPLAINED ? stdout.split('\n').at(-1) : `docker compose failed with exit code ${code}`;
}

export function hasChanged({ stdout }: Reply): boolean {
  return !stdout.endsWith(UNCHANGED);
}
