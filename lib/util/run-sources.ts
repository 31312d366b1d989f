import { perRun } from './run-scope.ts';
import { sharedValue } from './shared.ts';

/**
 * The files and folders of the controller that the tasks of the current run read. A playbook in JavaScript imports its own copy of the
 * library, whose tasks count too.
 */
export const runSources = sharedValue('run-sources.1', () => perRun(() => new Set<string>()));
