import { ansible } from '../extras/ansible/feature.ts';
import type { Feature, Features } from '../run/feature.ts';
import { combineFeatures } from '../run/feature.ts';
import { approval } from './approval/index.ts';
import { guards } from './guards/index.ts';
import { lock } from './lock/index.ts';
import { mistakes } from './mistakes/index.ts';
import { once } from './once/index.ts';
import { plans } from './plans/index.ts';
import { pruning } from './pruning/index.ts';
import { resume } from './resume/index.ts';
import { review } from './review/index.ts';
import { turns } from './turns/index.ts';
import { types } from './types/index.ts';
import { undo } from './undo/index.ts';
import { unitReloads } from './unit-reloads/index.ts';
import { validators } from './validators/index.ts';

// The only file that knows all features.

/** The order matters: an earlier feature wraps the later ones. @param executor the features of a run on workers */
export function featuresWith(...executor: readonly Feature[]): Features {
  return combineFeatures([
    ansible,
    resume,
    lock,
    types,
    mistakes,
    unitReloads,
    pruning,
    once,
    ...executor,
    turns,
    plans,
    approval,
    validators,
    review,
    guards,
    undo,
  ]);
}
