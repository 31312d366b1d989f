// Lets adjacent blocks of pg_hba.conf share a round trip, one write and one reload.
import { hash } from 'node:crypto';
import {
  type Expectation,
  type JointApply,
  lines,
  type Script,
  type Secret,
  secret,
  sh,
} from '../../index.ts';
import { bytesOf } from './hba-file.ts';
import { type HbaState, install } from './hba-server.ts';
import { definePg, type PostgresServer } from './server.ts';

export interface HbaEdit {
  readonly server: PostgresServer | undefined;
  readonly before: HbaState;
  readonly after: HbaState;
}

/** As `sha256sum` prints it. The rules may contain passwords. */
function sumOf(state: HbaState): Secret {
  return secret(`${hash('sha256', bytesOf(state.lines))}  -`);
}

/** Replaces the file, unless someone else has changed it. */
export function replaceFile({ server, before, after }: HbaEdit, isPrivate: boolean): Script {
  const content = lines(
    sh`[ "$(sha256sum <"$file")" = ${sumOf(before)} ] || refuse "$file was changed by someone else in the meantime: run again"`,
    sh`printf '%s\n' ${secret(bytesOf(after.lines).toString('base64'))} | base64 -d`,
  );
  return install(server, content, isPrivate);
}

/** If the server rejects the result, the file is as before, and the tasks' own scripts find the one at fault. */
const script: JointApply['script'] = (items, around) => {
  const all = items as readonly HbaEdit[];
  const login = ({ server }: HbaEdit) => definePg(server).reveal();
  const end = all.findIndex((each, at) => {
    const previous = all[at - 1];
    return (
      previous !== undefined &&
      (login(each) !== login(previous) || !bytesOf(each.before.lines).equals(bytesOf(previous.after.lines)))
    );
  });
  const edits = all.slice(0, end < 0 ? undefined : end);
  const [first, last] = [edits[0], edits.at(-1)];
  if (!first || !last) return sh`:`;
  const replace = replaceFile({ ...first, after: last.after }, first.before.isPublic && !last.after.isPublic);
  return around([...edits.keys()], lines(sh`(`, replace, sh`)`));
};

export function jointOf(item: HbaEdit): JointApply {
  return { item, script, minimum: 1 };
}

/**
 * Holds if the server has loaded the file of this state. Undefined if the state has rules of other files.
 * @param needsTls whether the task has a rule that can't match without it
 */
export function hasLoaded(state: HbaState, needsTls: boolean): Exclude<Expectation, Script> | undefined {
  if (!state.isLoaded || state.lines.some(({ text }) => /^\s*include|^[^#]*[\s,]@/.test(text)))
    return undefined;
  const test = lines(
    sh`field() { printf '%s\n' "$answer" | sed -n "s/.*\"$1\": \"\([^\"]*\)\".*/\1/p"; }`,
    needsTls && sh`case $answer in *'"hasTls": true'*) ;; *) exit 1 ;; esac`,
    sh`case $(field mode) in *[4-7]) ${state.isPublic ? sh`:` : sh`exit 1`} ;; *) ${state.isPublic ? sh`exit 1` : sh`:`} ;; esac
[ "$(field realPath)" = ${state.realPath} ] && [ "$(sha256sum <${state.realPath})" = ${sumOf(state)} ] &&
  [ "$(printf '%s\n' "$(field loaded)" "$(field changed)" | sort | tail -n 1)" = "$(field loaded)" ]`,
  );
  return { test };
}
