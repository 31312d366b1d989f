import { defineTask } from '../../model/define-task.ts';
import type { GivenTaskOptions, Task } from '../../model/task.ts';
import { checkTaskArguments } from '../../model/task-arguments.ts';
import type { TemplatedTask } from '../../model/templated-task.ts';
import { refuseDeep } from '../../util/limits.ts';
import { reveal, Secret } from '../../util/secrets/secret.ts';
import { sh } from '../../util/sh.ts';
import { callerFolder } from '../../util/stack.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { type FileOptions, file, fileRemoval, fileType, renderedFile } from './file.ts';
import { CONTENT_LIMIT } from './support/content.ts';

/**
 * The template is rendered for each host; see [template files](../../../docs/guide/inventory.md#template-files). If the
 * template uses a secret, the diff hides the values that depend on it.
 */
export interface TemplateWant extends FileOptions {
  /** The template on the controller, relative to the calling file. */
  readonly source: string;
  /**
   * Additional variables. They override host variables, but not variables set with `-e`. Jinja expressions in `vars`
   * are not evaluated.
   */
  readonly vars?: object | undefined;
  /** The desired state. Default `'present'`. */
  readonly state?: 'present' | 'absent' | undefined;
  /** Remove the line break after a `{% %}` tag. Default `true`. */
  readonly trimBlocks?: boolean | undefined;
  /** Remove the indentation before a `{% %}` tag. */
  readonly lstripBlocks?: boolean | undefined;
}

const DECLARED = { name: 'template', argumentShape: SHAPES.TemplateWant };

/**
 * Renders a Jinja template to a file.
 * @example
 * template({ source: 'templates/site.conf.j2', path: '/etc/nginx/conf.d/site.conf', vars: { port: 8080 } })
 */
export function template(want: TemplateWant, options: GivenTaskOptions = {}): Task {
  const { value } = checkTaskArguments(want, DECLARED);
  const { vars = {}, state, trimBlocks = true, lstripBlocks = false } = value;
  // `file` converts the other arguments itself.
  const {
    source: _source,
    vars: _vars,
    state: _state,
    trimBlocks: _trim,
    lstripBlocks: _strip,
    ...rest
  } = want;
  const { task, source } = unrendered(want, options);
  if (state === 'absent') return file({ ...rest, state }, options);
  const templated: TemplatedTask = {
    ...task,
    template: { source, folder: callerFolder(), path: value.path, vars, trimBlocks, lstripBlocks },
    withText(content) {
      if (Buffer.byteLength(reveal(content)) > CONTENT_LIMIT)
        throw new Error(`the result of ${source} is too large: more than ${CONTENT_LIMIT / 1024 ** 2} MiB`);
      return renderedFile({ ...rest, content }, options);
    },
  };
  return templated;
}

/** Checks the arguments. The task is what lists show, and what a run skips. */
function unrendered(
  given: TemplateWant,
  options: GivenTaskOptions,
): { readonly task: Task; readonly source: string } {
  let { source } = given;
  const refuse = () => {
    throw new Error(`${source} is not rendered: a template needs the host of a play`);
  };
  const make = defineTask<TemplateWant, never>({
    ...DECLARED,
    title: ({ path }) => `template ${path}`,
    localPaths(want, absolute) {
      if ('content' in want)
        throw new Error(`template ${want.path} takes no content: remove it, or use file()`);
      source = absolute(want.source);
      return { ...want, source };
    },
    validate(want) {
      fileType.validate?.({ ...want, state: 'present', source: undefined, content: '' });
      refuseOtherThanData(want.vars, 'vars');
    },
    fact: () => ({ name: 'template', script: sh`:`, parse: refuse }),
    builtInRemoval: fileRemoval,
    diff: refuse,
    apply: refuse,
  });
  return { task: make(given, options), source };
}

/** A template would see a Map, a Date or a promise as an empty map. */
function refuseOtherThanData(value: unknown, path: string, depth = 1): void {
  if (Object(value) !== value || value instanceof Secret) return;
  refuseDeep(depth, 'vars');
  const kind = Object.prototype.toString.call(value).slice('[object '.length, -1);
  if (kind !== 'Object' && kind !== 'Array')
    throw new Error(`${path} is a ${kind}: convert it to a string, an array or a plain object`);
  for (const [key, item] of Object.entries(Object(value)))
    refuseOtherThanData(item, `${path}.${key}`, depth + 1);
}
