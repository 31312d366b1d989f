import * as operation from '../operations/rabbit-upgrade/index.ts';
import { asRole } from './as-role.ts';

export { canUpgrade, featureFlags } from '../operations/rabbit-upgrade/index.ts';

/** @deprecated Use `rabbitUpgrade` of `ts-play/operations/rabbit-upgrade`. */
export const rabbitUpgrade = asRole('upgrade_', operation.rabbitUpgrade);
