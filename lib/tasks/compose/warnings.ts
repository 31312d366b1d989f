import { type MarkRule, unmarked } from '../../validation/rules/warning.ts';
import { type AllowedCode, withDeclaration } from '../../validation/rules/warning-codes.ts';
import { describeConflict } from './conflicts.ts';
import { isRolled, planOf } from './plan.ts';
import type { Project } from './state.ts';
import type { ComposeWant } from './want.ts';

export function warnings(project: Project, want: ComposeWant, rule: MarkRule = unmarked): readonly string[] {
  const advise = (code: AllowedCode, texts: readonly string[]) =>
    rule(
      code,
      texts.map((text) => withDeclaration(text, code)),
    );
  const conflicts = project.conflicts.filter(({ minor }) => minor.length > 0);
  return [
    ...imageWarnings(project, want),
    ...conflicts.map((each) => describeConflict(each, each.minor, project.name)),
    ...rule('empty-volume', project.emptyVolumes),
    ...project.remarks,
    ...advise('traefik-no-retry', retryWarnings(project)),
    ...advise('traefik-changed-route', routeWarnings(project, want)),
    ...rule('unset-compose-variable', project.unsetVariables),
  ];
}

function retryWarnings({ rolling = [] }: Project): readonly string[] {
  return rolling
    .filter(({ lacksRetry, hasPreStop }) => lacksRetry && !hasPreStop)
    .map(
      ({ name }) =>
        `Traefik sends requests to the old containers of ${name} while they stop, and these requests fail: give its routers a retry middleware, or drain it with pre_stop or preStop`,
    );
}

function routeWarnings(project: Project, want: ComposeWant): readonly string[] {
  const isReplaced = (name: string) =>
    planOf(project, want).some(
      (step) => step.service === name && (isRolled(step, project) || step.action === 'created'),
    );
  return (project.rolling ?? [])
    .filter(({ name, changedRoutes }) => changedRoutes.length > 0 && isReplaced(name))
    .map(
      ({ name, changedRoutes }) =>
        `Traefik drops ${changedRoutes.join(', ')} while the old and new containers of ${name} define it differently, so its requests fail: give it a new name in the labels, and also each router that uses it`,
    );
}

function imageWarnings({ services, traits }: Project, { build }: ComposeWant): readonly string[] {
  return services.flatMap(({ name }) =>
    traits[name]?.isBuildOutdated && build !== 'always'
      ? `the image of service ${name} was built with other build settings than the files have now: set build to 'always'`
      : [],
  );
}
