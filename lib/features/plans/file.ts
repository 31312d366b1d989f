import { existsSync, readFileSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { runAsJson } from '../../journal/format.ts';
import { readRun } from '../../journal/read.ts';
import type { LoadedPlaybook } from '../../load/load-playbook.ts';
import { EXIT } from '../../model/results/exit-code.ts';
import type { RecordedRun, RunStart } from '../../model/results/recorded-run.ts';
import type { RunDocument } from '../../report/documents.ts';
import type { RunOptions } from '../../run/options.ts';
import { inputError } from '../../util/errors.ts';
import { sha256Of } from '../../util/sha256.ts';
import { absolutePath } from '../../util/working-directory.ts';
import { execute } from '../run.ts';
import { withInputs } from './cause.ts';
import { buildHash, variablesHash } from './origin.ts';
import { basisOfUnknown } from './want.ts';

/** Increases when a release hashes predicted changes differently. */
const BASIS_VERSION = 4;

/** A plan: the journal of a run in check mode. Its first entry also has hashes of what it was made from. */
export function planAt(
  path: string,
  loaded: LoadedPlaybook,
): { readonly execute: typeof execute; readonly document: RunDocument } {
  const origin = { sources: sourcesOf(loaded), basisVersion: BASIS_VERSION, build: buildHash() };
  let variables: RunStart['variables'];
  return {
    execute(playbook, options) {
      variables = variablesHash(options);
      const key = options.hashKey?.();
      const basisOf: RunOptions['basisOf'] = (change) => basisOfUnknown(change, key) ?? change.basis;
      return execute(playbook, { ...withInputs(options), basis: true, diff: true, basisOf });
    },
    document: {
      path,
      text: async ({ start, events }) => runAsJson({ start: { ...start, ...origin, variables }, events }),
    },
  };
}

/** Reads a plan that can be applied. @throws PlayError `input` */
export async function readPlan(path: string): Promise<RecordedRun> {
  const next = 'make a new plan: ts-play plan PLAYBOOK -i INVENTORY -o plan.json';
  if (!existsSync(absolutePath(path))) throw inputError(`the plan does not exist: ${path}`, { next });
  const plan = await readRun(absolutePath(path), '');
  const { program, sources, basisVersion = 1 } = plan.start;
  if (sources === undefined) throw inputError(`not a plan, but the journal of a run: ${path}`, { next });
  const last = plan.events.at(-1)?.event;
  if (last?.type !== 'recap' || last.exitCode === EXIT.aborted)
    throw inputError(`the plan is incomplete: ${path}`, { why: 'ts-play plan was interrupted', next });
  if (basisVersion > BASIS_VERSION)
    throw inputError(`the plan was made with a newer ts-play, ${program}`, { next });
  return plan;
}

/** @throws PlayError `input` if the files of the playbook are not those of the plan */
export function refuseOtherSources({ start }: RecordedRun, playbook: LoadedPlaybook): void {
  const planned = start.sources ?? {};
  const now = sourcesOf(playbook);
  const names = new Set([...Object.keys(planned), ...Object.keys(now)]);
  const changed = [...names].filter((name) => planned[name] !== now[name]);
  if (changed.length === 0) return;
  throw inputError('the playbook has changed since the plan was made', {
    why: `different: ${changed.join(', ')}`,
    next: 'make a new plan, or restore these files',
  });
}

function sourcesOf({ path, files }: LoadedPlaybook): Readonly<Record<string, string>> {
  const folder = dirname(absolutePath(path));
  return Object.fromEntries(
    files.map((file) => [relative(folder, absolutePath(file)), sha256Of(readFileSync(file))]),
  );
}
