// Every user of a host can read the arguments of its processes.
import { perRun } from '../run-scope.ts';
import { sharedValue } from '../shared.ts';

/** All copies of the library share them. */
export const secretArguments = sharedValue('secret-arguments.1', () => ({
  hasAny: false,
  /** By the source of a script that has a secret as an argument: the description. A script may be older than its run. */
  found: new WeakMap<object, string>(),
  /** `refuse` stops the scripts that a run creates, also those of facts. */
  ofRun: perRun((): { refuse?(text: string): never } => ({})),
}));
