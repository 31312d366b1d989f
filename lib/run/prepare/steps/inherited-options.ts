// Applies `env` and `become` of plays and blocks to their tasks.

import {
  type Environment,
  exportsOf,
  mergeEnvironments,
  unexpandedReferences,
} from '../../../model/environment.ts';
import type { Probe } from '../../../model/fact.ts';
import { handlerTasks } from '../../../model/flow/task-handler.ts';
import { notified } from '../../../model/handler.ts';
import type { Assessment, Expectation, Handler, JointApply, Task } from '../../../model/task.ts';
import { hasTrait } from '../../../model/type-traits.ts';
import { Secret } from '../../../util/secrets/secret.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import { containsPlainSecrets } from '../../../validation/arguments/plain-secrets.ts';
import { withRules } from '../../../validation/rules/warning.ts';

const HAS_ENV = Symbol('has env');
const LOCALE = /^(?:LANG$|LC_)/;

/** The task with the options of its blocks, and with its environment variables in all of its scripts. */
export function withInheritedOptions(task: Task, playEnv: Environment | undefined): Task {
  if ((playEnv ?? task.blocks ?? task.options.env) === undefined) return task;
  const layers = [...(task.blocks ?? []).flatMap(({ inherited }) => inherited ?? []), task.options];
  const env = layers.map((layer) => layer.env).reduce<Environment>(mergeEnvironments, playEnv ?? {});
  const become = layers.findLast((layer) => layer.become !== undefined)?.become;
  const own = become === undefined ? task : { ...task, options: { ...task.options, become } };
  if (Object.keys(env).length === 0) return own;
  const notify =
    playEnv && task.options.notify && notified(task).map((handler) => handlerWith(handler, playEnv));
  return taskWith({ ...own, options: { ...own.options, env, ...(notify && { notify }) } }, env);
}

/** The probe or fact with these variables. */
export function probeWithEnvironment<P extends Probe>(probe: P, env: Environment | undefined): P {
  return env === undefined ? probe : probeWith(probe, setupOf(withoutLocale(env)));
}

/** The task that runs a handler, with the secret variables. The handler's own script already has the other variables. */
export function withSecretEnvironment(task: Task, env: Environment): Task {
  const secrets = Object.entries(env).filter(([, value]) => isSecret(value));
  return secrets.length === 0 ? task : taskWith(task, Object.fromEntries(secrets));
}

/** The host stores the script of a handler for rollbacks, so the script gets no secrets. */
function handlerWith(handler: Handler, env: Environment): Handler {
  // A removal in `pruned` notifies the handlers of tasks that already have the variables.
  if (handlerTasks(handler) || HAS_ENV in handler) return handler;
  const setup = setupOf(Object.fromEntries(Object.entries(env).filter(([, value]) => !isSecret(value))));
  const { script, afterUndo, replaces } = handler;
  return {
    ...handler,
    ...{ [HAS_ENV]: true },
    script: lines(setup, script),
    ...(afterUndo && { afterUndo: lines(setup, afterUndo) }),
    ...(replaces && { replaces: { script: lines(setup, replaces.script), by: lines(setup, replaces.by) } }),
  };
}

function taskWith(task: Task, env: Environment): Task {
  const setup = setupOf(env);
  // Only the user's own probes get another locale, because ts-play parses the output of the others.
  const isOwnProbe = hasTrait(task, 'hasGuard') || hasTrait(task, 'isCondition');
  const probeSetup = isOwnProbe ? setup : setupOf(withoutLocale(env));
  const { rules } = withRules((rule) => unexpandedReferences(env, rule));
  const jointWith = (joint: JointApply) => ({ ...joint, setup: lines(setup, joint.setup) });
  const testWith = (given: Expectation | undefined): Expectation | undefined =>
    given && 'test' in given
      ? { test: lines(probeSetup, given.test), joint: given.joint && jointWith(given.joint) }
      : given;
  const assessmentWith = (assessment: Assessment): Assessment => ({
    ...assessment,
    ...(rules && { rules: new Map([...(assessment.rules ?? []), ...rules]) }),
    expected: () => testWith(assessment.expected?.()),
    assumed: () => testWith(assessment.assumed?.()),
    consequences() {
      const fact = assessment.consequences?.();
      return fact && { ...probeWith(fact, probeSetup), parse: (reply) => assessmentWith(fact.parse(reply)) };
    },
    apply() {
      const apply = assessment.apply();
      return {
        ...apply,
        ...(Object.values(env).some(isPlainSecret) && { hasPlainSecrets: true }),
        script: lines(setup, apply.script),
        ...(apply.identity && { identity: lines(setup, apply.identity) }),
        ...(apply.staged && { staged: { ...apply.staged, script: lines(setup, apply.staged.script) } }),
        ...(apply.postponable?.probe && {
          postponable: { ...apply.postponable, probe: lines(probeSetup, apply.postponable.probe) },
        }),
        ...(apply.joint && { joint: jointWith(apply.joint) }),
        ...(apply.probe && { probe: lines(probeSetup, apply.probe) }),
      };
    },
  });
  const { call, preview } = task;
  return {
    ...task,
    probe: probeWith(task.probe, probeSetup),
    assess: (...given) => assessmentWith(task.assess(...given)),
    ...(preview && {
      preview(pending) {
        const fact = preview(pending);
        return fact && probeWith(fact, probeSetup);
      },
    }),
    ...(call && {
      call: {
        ...call,
        group: `${call.group}\n${setup.reveal()}`,
        script: (...given) => lines(setup, call.script(...given)),
      },
    }),
  };
}

function probeWith<P extends Probe>(probe: P, setup: Script): P {
  const { joint } = probe;
  const own: Probe = {
    script: lines(setup, probe.script),
    joint: joint && {
      item: joint.item,
      probe: {
        name: `${joint.probe.name}\n${setup.reveal()}`,
        isSlow: joint.probe.isSlow,
        script: (items) => lines(setup, joint.probe.script(items)),
        split: (reply, items) => joint.probe.split(reply, items),
      },
    },
  };
  return { ...probe, ...own };
}

/** Scripts start with `LC_ALL=C`, which would override `LANG`. */
function setupOf(env: Environment): Script {
  return lines(Object.keys(env).some((name) => LOCALE.test(name)) && sh`unset LC_ALL`, ...exportsOf(env));
}

function isSecret(value: unknown): boolean {
  return value instanceof Secret || isPlainSecret(value);
}

/** Whether it is an ordinary string that contains a value from an encrypted file. */
function isPlainSecret(value: unknown): boolean {
  return containsPlainSecrets({ value, revealed: [], warnings: [] });
}

function withoutLocale(env: Environment): Environment {
  return Object.fromEntries(Object.entries(env).filter(([name]) => !LOCALE.test(name)));
}
