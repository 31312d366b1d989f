import { perRun } from './run-scope.ts';

/** A playbook in JavaScript imports its own copy of the library, whose tasks count too. */
const KEY = Symbol.for('ts-play.run-sources.1');

/** The files and folders of the controller that the tasks of the current run read, whichever copy of the library has made them. */
export const runSources: () => Set<string> = Reflect.get(globalThis, KEY) ?? perRun(() => new Set<string>());
Reflect.defineProperty(globalThis, KEY, { value: runSources });
