import { posix } from 'node:path';
import { atomicWrite, defineFact, defineTask, type StepContext, sh } from '../../../../lib/index.ts';
import { attempt, failedError } from '../../errors.ts';

/** The file on each host. Only root can read it. */
export const PROGRESS_FILE = '/var/lib/ts-play/rabbitmq/migration.json';
const FORMAT = 1;

/** How far an unfinished migration has come. It is stored before the first change, and removed after the last one. */
export interface Progress<Details = unknown> {
  /** The name of its playbook. */
  readonly way: 'blue-green' | 'migrate-queues';
  /** When its first run began, in ISO 8601. */
  readonly startedAt: string;
  /** Grows with each phase. If the hosts differ, the highest one counts. */
  readonly serial: number;
  /** What it does or is about to do, for people: `moving the backlog`. */
  readonly phase: string;
  /** What to type to continue, and to let clients in again if they are kept out. */
  readonly next: string;
  /** What its playbook needs to continue, as JSON. No secrets. */
  readonly details: Details;
}

/** Undefined without a migration. @throws PlayError for a damaged file, or that of a newer ts-play */
export function parseProgress(text: string): Progress | undefined {
  if (text === '') return undefined;
  const { format, ...progress }: Readonly<Record<string, unknown>> = { ...attempt(() => JSON.parse(text)) };
  if (typeof format === 'number' && format > FORMAT) {
    throw failedError(`${PROGRESS_FILE} has format ${format}, and this ts-play reads only format ${FORMAT}`, {
      next: 'finish the migration with the version of ts-play that started it',
    });
  }
  const texts = [progress.way, progress.startedAt, progress.phase, progress.next];
  if (
    format === FORMAT &&
    typeof progress.serial === 'number' &&
    texts.every((each) => typeof each === 'string')
  )
    return progress as unknown as Progress;
  throw failedError(`${PROGRESS_FILE} is damaged`, {
    next: 'replace it with the copy from another host of the migration',
  });
}

const stored = sh`if [ -e ${PROGRESS_FILE} ]; then cat ${PROGRESS_FILE}; fi`;

export const askProgress = defineFact<Progress | undefined>({
  name: 'the progress of a migration',
  script: stored,
  parse: ({ stdout }) => parseProgress(stdout),
});

/** The newest progress on these hosts. Check its `way` before you use its details. */
export async function progressOf(
  { query }: Pick<StepContext<unknown>, 'query'>,
  hosts: readonly { readonly name: string }[],
): Promise<Progress | undefined> {
  const found = [...(await query(hosts, askProgress)).values()].filter((each) => each !== undefined);
  return found.sort((a, b) => b.serial - a.serial)[0];
}

const textOf = (progress: Progress | undefined) =>
  progress === undefined ? '' : JSON.stringify({ format: FORMAT, ...progress });

/** Stores the progress on a host, or removes it if it is undefined. Give it to all hosts of the migration, in a step before the phase. */
export const progressStored = defineTask<{ readonly progress: Progress | undefined }, string>({
  name: 'rabbit-migration-progress',
  title: ({ progress }) => `progress: ${progress?.phase ?? 'finished'}`,
  logStyle: { isAuxiliary: true },
  fact: () => defineFact({ name: 'the stored progress', script: stored, parse: ({ stdout }) => stdout }),
  diff: (text, { progress }) =>
    text === textOf(progress) ? [] : [{ what: 'progress', to: progress?.phase ?? 'finished' }],
  after: (_text, { progress }) => textOf(progress),
  // It must survive a power failure.
  apply: ({ progress }) =>
    progress === undefined
      ? sh`rm -f ${PROGRESS_FILE}`
      : sh`mkdir -p ${posix.dirname(PROGRESS_FILE)}
${atomicWrite(PROGRESS_FILE, `${textOf(progress)}\n`, { mode: '0600' })}`,
});
