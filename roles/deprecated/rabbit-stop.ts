import * as operation from '../operations/rabbit-stop/index.ts';
import { asRole } from './as-role.ts';

/** @deprecated Use `rabbitStop` of `ts-play/operations/rabbit-stop`. */
export const rabbitStop = asRole('stop_', operation.rabbitStop);

/** @deprecated Use `noPartition` of `ts-play/operations/rabbit-stop`. */
export const together = operation.noPartition;
