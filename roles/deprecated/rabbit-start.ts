import * as operation from '../operations/rabbit-start/index.ts';
import { asRole } from './as-role.ts';

/** @deprecated Use `rabbitStart` of `ts-play/operations/rabbit-start`. */
export const rabbitStart = asRole('start_', operation.rabbitStart);
