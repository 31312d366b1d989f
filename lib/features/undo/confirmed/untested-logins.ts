import { runState } from '../../../run/feature.ts';
import type { LoginTarget } from '../../../run/schedule/running.ts';

/** The hosts on which a task has changed a way in, with the title of the last one. */
export const loginRisks = runState(() => new Map<string, LoginTarget & { readonly task: string }>());
