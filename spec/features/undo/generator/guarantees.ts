// Checks the six guarantees of docs/guide/rollback.md. It knows only the files and the output, not the records' format.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { RunEvent } from '../../../../lib/index.ts';
import type { World } from '../world.ts';
import { changedPaths, type FileState, type Files, readFiles } from './files.ts';

export interface Observation {
  readonly world: World;
  /** Before the run, before the rollback, and after it. */
  readonly initial: Files;
  readonly before: Files;
  readonly after: Files;
  /** Before the last attempt of undo; undefined for `confirmed`, which reports no counts. */
  readonly counted: Files | undefined;
  /** The paths that one task changed, or tasks that share a handler. */
  readonly groups: readonly (readonly string[])[];
  readonly events: readonly RunEvent[];
  /** The events and journals of all runs, if the vault is encrypted. */
  readonly output: string;
  readonly isSuccess: boolean;
  readonly isForced: boolean;
  readonly isLockedOut: boolean;
  /** Whether the case gives a reason to keep all changes, or some. */
  readonly mayKeepAll: boolean;
  readonly mayKeepSome: boolean;
}

type Check = (observation: Observation) => readonly (string | false | undefined)[];

const isUpload = (path: string) => path.includes('/upload');
const isSecret = (state: FileState | undefined) => state?.content?.includes('hunter') === true;
const hasNoCopy = (state: FileState) => state.content?.includes('hunter-uncopied') === true;

function remainingPaths({ initial, after, groups }: Observation): readonly string[] {
  return changedPaths(initial, after).filter((path) => !isUpload(path) && groups.flat().includes(path));
}

const noHalfStates: Check = (seen) => {
  const { initial, before, after, groups, world } = seen;
  const [touched, remaining] = [changedPaths(before, after), remainingPaths(seen)];
  const lost = remaining.find(
    (path) => initial.get(path)?.content !== undefined && !after.has(path) && !isCopied(path),
  );
  function isCopied(path: string): boolean {
    return [...readFiles(world.store).values()].some(({ content }) => content === initial.get(path)?.content);
  }
  const halves = groups.map((paths) => {
    const [restored, left] = [touched, remaining].map((some) => paths.find((path) => some.includes(path)));
    return restored && left && `${restored} was rolled back without ${left}`;
  });
  const removed = touched.find((path) => !after.has(path));
  return [
    ...(seen.isForced
      ? []
      : [...halves, lost && removed && `${removed} was removed, although ${lost} has no copy`]),
    ...touched.map((path) => changedPaths(initial, after).includes(path) && `${path} is in a third state`),
    !seen.mayKeepAll && remaining.includes(world.at('unrelated')) && 'an unrelated change was kept',
    !seen.mayKeepAll && !seen.mayKeepSome && remaining[0] && `${remaining[0]} was kept without a reason`,
  ];
};

const nothingIsDestroyed: Check = ({ before, after, world }) => {
  const contents = new Set(
    [...after.values(), ...readFiles(world.store).values()].map(({ content }) => content),
  );
  return changedPaths(before, after).map((path) => {
    const state = before.get(path);
    if (isUpload(path)) return `the application's ${path} was touched`;
    return (
      state?.content && !hasNoCopy(state) && !contents.has(state.content) && `the content of ${path} is gone`
    );
  });
};

const noAccessIsWidened: Check = ({ initial, before, after, world, output }) => {
  const access = (files: Files, path: string) =>
    [path, dirname(path)].map((each) => `${files.get(each)?.mode} ${files.get(each)?.owner}`).join();
  return [
    ...[...after].map(
      ([path, state]) =>
        isSecret(state) &&
        state.content !== initial.get(path)?.content &&
        access(before, path) !== access(after, path) &&
        `${path} has other permissions`,
    ),
    ...[...readFiles(world.store)].map(([path, state]) => hasNoCopy(state) && `${path} contains a secret`),
    ...[...readFiles(world.store)].map(
      ([path, { mode }]) => dirname(path) === world.store && (mode & 0o077) !== 0 && `${path} is not private`,
    ),
    output.includes('hunter') &&
      `the output has a secret: ${output.slice(output.indexOf('hunter') - 200).slice(0, 250)}`,
  ];
};

/** A service is exempt if the run itself failed before it loaded its file, and the rollback left that file alone. */
const servicesRunWhatIsOnDisk: Check = ({ before, after, world, isSuccess }) =>
  readdirSync(world.root).map((name) => {
    const [conf, loaded] = [world.at(`${name}/conf`), `${world.top}/${name}.loaded`];
    if (!existsSync(loaded) || !(isSuccess || changedPaths(before, after).includes(conf))) return false;
    if (existsSync(`${world.top}/${name}.stopped`)) return isSuccess && `${name} is still stopped`;
    return readFileSync(loaded, 'latin1') !== after.get(conf)?.content && `${name} runs with another file`;
  });

const noLockOut: Check = ({ isLockedOut }) => [isLockedOut && 'a new login fails'];

const resultIsTrue: Check = (seen) => {
  const [left] = remainingPaths(seen);
  const hasReason = left !== undefined || seen.mayKeepAll;
  return [
    seen.isSuccess && left && `success, although ${left} remains`,
    !seen.isSuccess && !hasReason && 'failure, although nothing remains',
  ];
};

/** The state of each service may count as one more change. */
const countsAreTrue: Check = ({ counted, after, events, isSuccess, world }) => {
  const [text] = events.flatMap((event) => (event.type === 'report' ? event.text : []));
  if (counted === undefined || text === undefined) return [counted && isSuccess && 'no counts'];
  const paths = changedPaths(counted, after).filter(
    (path) => !/\/\.ts-play(?:\.|-archive$)/.test(path),
  ).length;
  const services = readdirSync(world.top).filter((name) => name.endsWith('.loaded')).length;
  const restored = Number(/(\d+) restored/.exec(text)?.[1]);
  return [!(restored >= paths && restored <= paths + services) && `${text}, but ${paths} paths changed`];
};

const CHECKS = {
  noHalfStates,
  nothingIsDestroyed,
  noAccessIsWidened,
  servicesRunWhatIsOnDisk,
  noLockOut,
  resultIsTrue,
  countsAreTrue,
};

/** The first violation of each guarantee. */
export function violations(observation: Observation): readonly string[] {
  return Object.entries(CHECKS).flatMap(([name, check]) => {
    const found = check(observation).find(Boolean);
    return found ? `${name}: ${found}` : [];
  });
}
