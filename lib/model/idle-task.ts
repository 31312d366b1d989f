import { sh } from '../util/sh.ts';
import type { Task, TaskOptions } from './task.ts';

/** A task that neither reads nor changes its host. */
export function idleTask(type: string, title: string, options: TaskOptions = {}): Task {
  const assess = () => ({ state: undefined, changes: [], apply: () => ({ script: sh`:` }) });
  return { type, title, always: false, options, probe: { script: sh`:` }, assess };
}
