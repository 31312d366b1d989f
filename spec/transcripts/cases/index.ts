import type { Case } from '../player/case.ts';
import { ENGINE } from './engine.ts';

/** Each case has the transcript `recorded/NAME.txt`. */
export const CASES: Readonly<Record<string, Case>> = { ...ENGINE };
