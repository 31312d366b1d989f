import * as operation from '../operations/rabbit-forget/index.ts';
import { asRole } from './as-role.ts';

/** @deprecated Use `rabbitForget` of `ts-play/operations/rabbit-forget`. */
export const rabbitForget = asRole('forget_', operation.rabbitForget);

/** @deprecated Use `findNode` of `ts-play/operations/rabbit-forget`. */
export const nodeCalled = operation.findNode;
