import {
  atomicWrite,
  defineFact,
  defineTask,
  lines,
  type Script,
  type StepContext,
  sh,
  type Task,
} from '../../../../lib/index.ts';
import { brokerWord } from '../erlang/call.ts';
import { brokerReader, printedJson } from '../erlang/reader.ts';
import { writer } from '../erlang/writer.ts';

/** The folder on the hosts. Only root can read it: definitions contain the hashes of all passwords. */
export const SAVED_FOLDER = '/var/lib/ts-play/rabbitmq/definitions';
/** The end of the names of files that were saved before others were restored. The newest other file is the usual one to restore. */
export const BEFORE_RESTORE = '-before-restore.json';
/** How many files a host keeps. */
const KEPT = 10;
/** On how many hosts a run saves them, so that the loss of one host does no harm. */
const COPIES = 2;

export interface SavedWant {
  /** The name of the file in {@link SAVED_FOLDER}. */
  readonly name: string;
}

/** The definitions of the cluster in a file of this run, with the id of the cluster. */
const definitionsSaved = defineTask<SavedWant, boolean>({
  name: 'rabbit-definitions-saved',
  title: () => 'definitions saved',
  logStyle: { isSelfExplanatory: true },
  fact: ({ name }) =>
    defineFact({
      name: 'saved definitions',
      script: sh`if [ -s ${`${SAVED_FOLDER}/${name}`} ]; then echo yes; fi`,
      parse: ({ stdout }) => stdout === 'yes',
    }),
  diff: (isSaved) => (isSaved ? [] : [{ what: 'definitions', from: 'not saved', to: 'saved' }]),
  apply: ({ name }) =>
    lines(
      sh`mkdir -p ${SAVED_FOLDER}
chmod 700 ${SAVED_FOLDER}`,
      atomicWrite(`${SAVED_FOLDER}/${name}`, printDefinitions(), { mode: '0600' }),
      sh`ls -r ${SAVED_FOLDER} | grep '\.json$' | tail -n +${KEPT + 1} | while read -r old; do rm -f ${SAVED_FOLDER}/"$old"; done`,
    ),
});

const askExport = brokerReader<[], unknown>('definitions:export', { name: 'definitions', timeLimit: 300 });

/**
 * Prints the definitions. If definitions.erl fails, RabbitMQ's tool exports them; it may print warnings first. The broker ignores
 * the additional keys when it imports the file.
 */
export function printDefinitions(): Script {
  return sh`${brokerWord<[]>('words:cluster_id')()}
case $answer in stopped | silent | failed | *[!A-Za-z0-9_-]*) id= ;; *) id=$answer ;; esac
all=$( ${printedJson(askExport())} ) || all=$( ${writer.exportDefinitions()} )
printf '%s\n' "$all" | sed -n '/^{/,$p' | sed "1s/^{/{\"cluster_id\":\"$id\",/" | grep '' ||
  { echo 'rabbitmqctl export_definitions has printed no definitions' >&2; exit 1; }`;
}

/**
 * Saves the definitions, for an operation that can lose something. These tasks come before its first change, on the host that makes
 * the changes: otherwise the definitions could be read too late.
 * @param running hosts whose brokers run
 * @param end the end of the file's name
 */
export function definitionsFirst(
  { report, check }: Pick<StepContext<unknown>, 'report' | 'check'>,
  running: readonly string[],
  end = '.json',
): readonly Task[] {
  const hosts = running.slice(0, COPIES);
  if (hosts.length === 0) return [];
  const name = `${new Date()
    .toISOString()
    .replaceAll(/[-:]|\..*/g, '')
    .replace('T', '-')}${end}`;
  const path = `${SAVED_FOLDER}/${name}`;
  const options = end === BEFORE_RESTORE ? `--changed --file ${name} --check` : '--check';
  if (!check) {
    report({
      title: 'saved definitions',
      text: `${path} on ${hosts.join(' and ')}\nIf something is missing afterwards: ts-play restore.ts -i INVENTORY ${options}`,
      data: { path, hosts },
    });
  }
  return hosts.map((host) => definitionsSaved({ name }, { on: host }));
}
