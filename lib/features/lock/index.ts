import type { Feature } from '../../run/feature.ts';
import { withLock } from './lock.ts';

/** The `lock` of a playbook: only one run with that lock at a time. */
export const lock: Feature = { run: withLock };
