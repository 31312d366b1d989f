import * as proxyLeave from './proxy-leave.ts';
import * as rabbitForget from './rabbit-forget.ts';
import * as rabbitGrow from './rabbit-grow.ts';
import * as rabbitLeave from './rabbit-leave.ts';
import * as rabbitProve from './rabbit-prove.ts';
import * as rabbitRestart from './rabbit-restart.ts';
import * as rabbitStart from './rabbit-start.ts';
import * as rabbitStop from './rabbit-stop.ts';
import * as rabbitUpgrade from './rabbit-upgrade.ts';

/** The subpaths of the first release that are now operations. Each also has an entry in the exports of package.json. */
export const deprecatedModules: Readonly<Record<string, object>> = {
  'ts-play/roles/proxy-leave': proxyLeave,
  'ts-play/roles/rabbit-forget': rabbitForget,
  'ts-play/roles/rabbit-grow': rabbitGrow,
  'ts-play/roles/rabbit-leave': rabbitLeave,
  'ts-play/roles/rabbit-prove': rabbitProve,
  'ts-play/roles/rabbit-restart': rabbitRestart,
  'ts-play/roles/rabbit-start': rabbitStart,
  'ts-play/roles/rabbit-stop': rabbitStop,
  'ts-play/roles/rabbit-upgrade': rabbitUpgrade,
};
