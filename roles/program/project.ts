// `ts-play/project`: the requests of the engine, whose playbooks can import the shipped roles.
import { setUpLoader } from '../../lib/load/loader.ts';
import { lazyModules } from './modules.ts';

export * from '../../lib/request/index.ts';

setUpLoader(lazyModules);
