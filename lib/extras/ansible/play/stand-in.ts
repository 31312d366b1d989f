import { defineTask } from '../../../model/define-task.ts';
import { defineFact } from '../../../model/fact.ts';
import { sh } from '../../../util/sh.ts';

export const nothing = defineFact({ name: 'nothing', script: sh`:`, parse: () => undefined });

/** Stands for an Ansible task in lists, selections and records. Its title is a function, so that Jinja in it is no mistake. */
export const standIn = defineTask<() => string, undefined>({
  name: 'task of an Ansible role',
  title: (title) => title(),
  sideEffects: () => 'anything',
  fact: () => nothing,
  diff: () => [],
  apply: () => sh`:`,
});
