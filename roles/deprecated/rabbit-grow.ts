import * as operation from '../operations/rabbit-grow/index.ts';
import { asRole } from './as-role.ts';

export { inventoryPlay, readyToGrow } from '../operations/rabbit-grow/index.ts';

/** @deprecated Use `rabbitGrow` of `ts-play/operations/rabbit-grow`. */
export const rabbitGrow = asRole('rabbit_grow_', operation.rabbitGrow);
