import { type MarkRule, unmarked } from '../../model/results/warning.ts';
import { type AllowedCode, withDeclaration } from '../../model/results/warning-codes.ts';
import { describeConflict } from './conflicts.ts';
import { isRolled, planOf } from './plan.ts';
import type { Project } from './state.ts';
import type { ComposeWant } from './want.ts';

export function warnings(project: Project, want: ComposeWant, rule: MarkRule = unmarked): readonly string[] {
  const conflicts = project.conflicts.filter(({ minor }) => minor.length > 0);
  return [
    ...imageWarnings(project, want),
    ...conflicts.map((each) => describeConflict(each, each.minor, project.name)),
    ...rule('empty-volume', project.details.emptyVolumes),
    ...project.details.remarks,
    ...rollingWarnings(project, want, rule),
    ...rule('unset-compose-variable', project.details.unsetVariables),
  ];
}

function rollingWarnings(project: Project, want: ComposeWant, rule: MarkRule): readonly string[] {
  const { withoutRetry = [], changedRoutes = [] } = project.details.rollout ?? {};
  const advise = (code: AllowedCode, texts: readonly string[]) =>
    rule(
      code,
      texts.map((text) => withDeclaration(text, code)),
    );
  const isReplaced = (name: string) =>
    planOf(project, want).some(
      (step) => step.service === name && (isRolled(step, project) || step.action === 'created'),
    );
  return [
    ...advise(
      'traefik-no-retry',
      withoutRetry
        .filter((name) => want.preStop?.[name] === undefined)
        .map(
          (name) =>
            `Traefik sends requests to the old containers of ${name} while they stop, and these requests fail: give its routers a retry middleware, or drain it with pre_stop or preStop`,
        ),
    ),
    ...advise(
      'traefik-changed-route',
      changedRoutes
        .filter(([name, objects]) => objects.length > 0 && isReplaced(name))
        .map(
          ([name, objects]) =>
            `Traefik drops ${objects.join(', ')} while the old and new containers of ${name} define it differently, so its requests fail: give it a new name in the labels, and also each router that uses it`,
        ),
    ),
  ];
}

function imageWarnings({ services, details }: Project, { build }: ComposeWant): readonly string[] {
  return services.flatMap(({ name }) =>
    details.traits[name]?.isBuildOutdated && build !== 'always'
      ? `the image of service ${name} was built with other build settings than the files have now: set build to 'always'`
      : [],
  );
}
