// `ts-play/temporal`: runs through workers, whose playbooks can import the shipped roles.
import { setUpLoader } from '../../lib/load/loader.ts';
import { lazyModules } from './modules.ts';

export * from '../../lib/extras/temporal/api.ts';

setUpLoader(lazyModules);
