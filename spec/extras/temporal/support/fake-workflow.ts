// Stands for Temporal's sandbox, so that the rules of a workflow can be tested without a server.

import { readFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import type { Part, PartResult, Submission } from '../../../../lib/extras/temporal/protocol.ts';
import type { Progress } from '../../../../lib/extras/temporal/workflow/waves.ts';

/** A part that was started. The spec ends it. */
export interface Started {
  readonly part: Part;
  readonly queue: string;
  readonly summary: string;
  end(result?: Partial<PartResult>): void;
  fail(error: Error): void;
}

/** What `continueAsNew` throws. */
export class Continued extends Error {
  readonly progress: Progress;
  constructor(progress: Progress) {
    super('continued as new');
    this.progress = progress;
  }
}

const fresh = () => ({ started: [] as Started[], isFull: false, isCancelled: false });
export const server = fresh();
export const reset = (): void => void Object.assign(server, fresh());

export const workflowInfo = () => ({ continueAsNewSuggested: server.isFull });
export const continueAsNew = (_: Submission, progress: Progress) => Promise.reject(new Continued(progress));
export const CancellationScope = {
  current: () => ({
    get consideredCancelled() {
      return server.isCancelled;
    },
    get cancelRequested() {
      return Promise.reject(new Error('cancelled'));
    },
  }),
};

export function runPart(_: Submission, queue: string, part: Part, summary: string): Promise<PartResult> {
  const tags = { known: [], hasSeenTasks: false };
  const fine = { failed: [], unfinished: [], unreached: [], drifted: [], exitCode: 0, tags };
  return new Promise((resolve, fail) => {
    server.started.push({ part, queue, summary, fail, end: (result) => resolve({ ...fine, ...result }) });
  });
}

/** Loads a module of the workflow with this file in the place of the SDK and of the activities. */
export function loadWithFakes<Module>(url: URL): Promise<Module> {
  const code = stripTypeScriptTypes(readFileSync(url, 'utf8')).replace(
    /(?<= from )['"](.+)['"](?=;$)/gm,
    (_, name: string) =>
      JSON.stringify(
        ['@temporalio/workflow', './calls.ts'].includes(name) ? import.meta.url : new URL(name, url),
      ),
  );
  return import(`data:text/javascript,${encodeURIComponent(code)}`);
}
