import { file, messageOf, readControllerFile, type Script, Secret, sh, type Task } from '../../lib/index.ts';
import { callOf } from '../domain/rabbitmq/erlang/program.ts';
import { WRITTEN } from '../domain/rabbitmq/node/config-files.ts';
import type { Vars } from '../domain/settings/rabbitmq/config.ts';
import { ADVANCED, OWNED } from './paths.ts';

/** The first line, so that the next run recognises the file. */
const HEADER = `%% ${WRITTEN}\n`;

/** Whether a variable has the content of advanced.config. If none does, a file of others is not touched. */
export function isAdvancedManaged(own: Vars): boolean {
  return own.rabbit_config_advanced !== undefined || own.rabbit_config_advanced_file !== undefined;
}

/**
 * The wanted content of advanced.config. Always secret: the passwords in it have no names that tell them from other settings.
 * @throws Error if the local file can't be read
 */
export function advancedConfig(own: Vars): Secret | undefined {
  const { rabbit_config_advanced: text, rabbit_config_advanced_file: path } = own;
  if (text !== undefined) return new Secret(`${HEADER}${text.reveal().trimEnd()}\n`);
  if (path === undefined) return undefined;
  try {
    return new Secret(`${HEADER}${readControllerFile(path).bytes.toString().trimEnd()}\n`);
  } catch (error) {
    throw new Error(`rabbit_config_advanced_file: ${messageOf(error)}`);
  }
}

/** @param isEmptied whether the file has to lose the settings of an earlier run */
export function advancedTasks(own: Vars, isEmptied = false): readonly Task[] {
  // A secret, because the diff would show the old content.
  const content = isEmptied ? new Secret(`${HEADER}[].\n`) : advancedConfig(own);
  if (content === undefined) return [];
  return [file({ path: ADVANCED, content, ...OWNED, mode: '0640', validate: consulted, backup: true })];
}

/**
 * Erlang terms for people: each string is `"***"`, and comments are empty, because each of them may contain a password. Keys and
 * numbers stay.
 */
export function withoutStrings(text: string): string {
  return text.replaceAll(/%[^\n]*|\$\\?.|'(?:[^'\\]|\\[\s\S])*'|"(?:[^"\\]|\\[\s\S])*(?:"|$)/g, (token) => {
    if (token.startsWith('%')) return '%';
    return token.startsWith('"') ? '"***"' : token;
  });
}

/**
 * Reads the new file like the broker does, which would not start with a syntax error.
 * Without Erlang there is no broker yet that could fail.
 */
function consulted(candidate: Script): Script {
  return sh`if command -v erl >/dev/null; then
  erl -noinput -boot start_clean -eval ${callOf('broker_config:check_advanced')} -extra ${candidate} || exit 1
fi`;
}
