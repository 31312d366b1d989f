import type { Case } from '../player/case.ts';
import { ENGINE } from './engine.ts';
import { PROJECTS } from './playbooks.ts';
import { TASKS } from './tasks.ts';

/** Each case has the transcript `recorded/NAME.txt`. */
export const CASES: Readonly<Record<string, Case>> = { ...ENGINE, ...TASKS, ...PROJECTS };
