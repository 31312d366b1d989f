// Pulls and builds images before any container is touched.
import { lines, type Script, sh } from '../../util/sh.ts';
import { appendRecord, makeTemporary } from './docker.ts';
import { withDependencies } from './order.ts';
import type { Service } from './services.ts';
import type { Project } from './state.ts';
import type { ComposeWant, RegistryLogin } from './want.ts';

export function fetchImages({ pull, build, logins = [] }: ComposeWant, project: Project): Script | false {
  const { traits } = project;
  // An image may be the base of a dependent service's image.
  const services = withDependencies(Object.keys(traits), (name) => traits[name]?.dependsOn ?? []).flatMap(
    (name) => project.services.filter((each) => each.name === name),
  );
  const built = services.filter(({ isBuilt, imageId }) => isBuilt && (build === 'always' || !imageId));
  const pulled = services
    .filter(({ isPulled, imageId }) => isPulled && (pull === 'always' || !imageId))
    .filter(({ isBuilt }) => !(isBuilt && build === 'always'));
  const required = pulled.filter(({ isBuilt }) => !isBuilt);
  const names = required.map(({ name }) => name);
  const images = [...new Set(required.map(({ image }) => image))].join(', ');
  return (
    built.length + pulled.length > 0 &&
    lines(
      logins.length > 0 && TEMPORARY_CONFIG,
      ...logins.map((each) => sh`${logIn(each)} || ${giveUp(`the login to ${each.registry} failed`)}`),
      names.length > 0 &&
        sh`show dc pull ${names} || ${giveUp(`the pull of ${images} failed`, ` (service ${names.join(', ')})`)}`,
      ...pulled.filter(({ isBuilt }) => isBuilt).map(tryPull),
      ...built.map((service) => {
        const script = buildImage(service, traits[service.name]?.buildHash ?? '');
        if (build === 'always') return script;
        return lines(sh`if ! docker image inspect ${service.image} >/dev/null 2>&1; then`, script, sh`fi`);
      }),
    )
  );
}

function giveUp(what: string, detail = ''): Script {
  return sh`give_up none ${`${what}, so no container was changed${detail}`}`;
}

/** As with `up`, a missing image that can be built need not be in a registry. An existing one would stay outdated. */
function tryPull({ name, image, imageId }: Service): Script {
  const advice = `: if no registry has it, set the pull_policy of service ${name} to build`;
  return sh`show dc pull ${name} || ${imageId ? giveUp(`the pull of ${image} failed`, advice) : sh`:`}`;
}

/** In the containerd image store, each build has a new ID, which covers an attestation. An equal image keeps its old ID. */
function buildImage({ name, image, imageId }: Service, buildHash: string): Script {
  const content = sh`docker image inspect --format '{{json .RootFS}}{{json .Config}}'`;
  return lines(
    sh`show dc build ${name} || ${giveUp(`the build of service ${name} failed`)}`,
    imageId !== undefined &&
      sh`[ "$(${content} ${image})" != "$(${content} ${imageId} 2>/dev/null)" ] || docker tag ${imageId} ${image}`,
    sh`entries=$(printf '%s %s %s' ${name} "$(docker image inspect --format '{{.Id}}' ${image})" ${buildHash})`,
    appendRecord('builds'),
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
