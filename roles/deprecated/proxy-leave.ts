import * as operation from '../operations/proxy-leave/index.ts';
import { asRole } from './as-role.ts';

export { anotherProxyIsReady } from '../operations/proxy-leave/index.ts';

/** @deprecated Use `proxyLeave` of `ts-play/operations/proxy-leave`. */
export const proxyLeave = asRole('proxy_leave_', operation.proxyLeave);
