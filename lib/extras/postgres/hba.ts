import {
  type Change,
  defineTask,
  type FactTaskType,
  type Pending,
  predicted,
  sh,
  type Task,
  type WithUndefined,
  type WrittenTaskOptions,
} from '../../index.ts';
import { bytesOf, type Edit, edited, entriesIn, labelOf } from './hba-file.ts';
import { hasLoaded, jointOf, replaceFile } from './hba-joint.ts';
import { isRejected } from './hba-match.ts';
import {
  hasSecret,
  linesOfRule,
  type PostgresHbaRule,
  RULE,
  type RuleLine,
  shown,
  validateRules,
  withoutSecrets,
} from './hba-rules.ts';
import { BROKEN_LINES, type HbaState, hbaFact, install, PAUSE, RELOAD } from './hba-server.ts';
import {
  identityOf,
  locationOf,
  NO_CONNECTION,
  type PostgresServer,
  PROGRAMS,
  psql,
  SERVER,
  storedRemoval,
  storedUndo,
  TEXT,
  validateServer,
} from './server.ts';

/**
 * A block of rules in `pg_hba.conf`, which needs a superuser on the server's host and also works on a standby. The task reloads the
 * server, and restores the file if the server rejects the rules or the administrator can no longer log in.
 */
export interface PostgresHbaWant {
  /** Tells the blocks of several tasks apart. */
  readonly name?: string | undefined;
  /** All rules of the block, in order. Others are removed from it, and `[]` removes the block. */
  readonly rules: readonly PostgresHbaRule[];
  /** The blocks between `# BEGIN NAME` and `# END NAME` that another play or tool manages. */
  readonly keepBlocks?: readonly string[] | undefined;
  /** The server and its administrator. Default: the local socket, as `postgres`. */
  readonly server?: PostgresServer | undefined;
}

type Want = PostgresHbaWant;

interface State extends HbaState {
  /** The blocks of the step's `textBlock` tasks. */
  readonly textBlocks?: readonly string[];
}

const KIND = 'PostgreSQL client rules';

const idOf = ({ name, server }: Want) =>
  `pg_hba.conf${name === undefined ? '' : ` ${name}`}${locationOf(server)}`;
const isPrivate = ({ rules }: Want) => rules.some(hasSecret);
const needsTls = ({ rules }: Want) =>
  entriesIn(rules.map(withoutSecrets).flatMap(linesOfRule)).some(({ type }) => type === 'hostssl');
const textsOf = (list: readonly RuleLine[]) =>
  list.map(({ text }) => text).filter((text) => /^\s*[^#\s]/.test(text));

function editOf({ lines, path, textBlocks = [] }: State, { name, rules, keepBlocks = [] }: Want): Edit {
  const keptBlocks = [...keepBlocks, ...textBlocks];
  return edited(lines, { name, rules: rules.flatMap(linesOfRule), keptBlocks }, path);
}

/** @throws Error for a rule that the server would load, but that can't match */
function requireMatchable({ hasTls, version }: State, want: Want, pending: readonly Pending[]): void {
  const tls = predicted(pending, 'PostgreSQL setting', `ssl${locationOf(want.server)}`)?.['value'] ?? hasTls;
  for (const { type, database, user } of entriesIn(want.rules.map(withoutSecrets).flatMap(linesOfRule))) {
    if (type === 'hostssl' && !/^(?:on|t|y|1)/i.test(String(tls)))
      throw new Error(
        "hostssl can't match, because the server has TLS off: put postgresSetting({ name: 'ssl', value: true }) before this task",
      );
    const pattern = [database, user].find(({ text }) => text.startsWith('/'));
    if (pattern && version < 16)
      throw new Error(`the regular expression ${pattern.text} needs PostgreSQL 16: list the names`);
  }
}

function contentChanges(state: State, want: Want, edit: Edit): readonly Change[] {
  if (bytesOf(edit.lines).equals(bytesOf(state.lines))) return [];
  const [before, after] = [textsOf(edit.old), textsOf(want.rules.flatMap(linesOfRule))];
  const changes: readonly Change[] = [
    ...edit.replaced.map((label) => ({ what: 'block', from: label, to: labelOf(want.name) })),
    ...before
      .filter((each) => !after.includes(each))
      .map((each) => ({ what: 'rule', from: shown(each), to: 'absent' })),
    ...after.filter((each) => !before.includes(each)).map((each) => ({ what: 'rule', to: shown(each) })),
    ...(edit.overtaken ? [{ what: 'position', to: `before ${shown(edit.overtaken.text)}` }] : []),
  ];
  return changes.length > 0 ? changes : [{ what: 'order', to: 'as listed' }];
}

function diff(state: State, want: Want, pending: readonly Pending[]): readonly Change[] {
  if ([state.path, state.realPath].some((path) => predicted(pending, 'file', path)))
    throw new Error(`an earlier task changes ${state.path}`);
  requireMatchable(state, want, pending);
  const edit = editOf(state, want);
  const content = contentChanges(state, want, edit);
  const changes = [
    ...content,
    ...(content.length === 0 && !state.isLoaded ? [{ what: 'rules', from: 'not loaded', to: 'loaded' }] : []),
    ...(state.isPublic && isPrivate(want) ? [{ what: 'mode', from: 'readable for all', to: 'private' }] : []),
  ];
  if (changes.length > 0 && isRejected(entriesIn(edit.lines), state.connection))
    throw new Error(
      `the new rules would lock out the administrator ${state.connection.user.text}: put a rule for its connection first`,
    );
  return changes;
}

function stateAfter(state: State, want: Want): State {
  const isPublic = state.isPublic && !isPrivate(want);
  return { ...state, lines: editOf(state, want).lines, isLoaded: true, isPublic };
}

const hbaType: FactTaskType<Want, State> = {
  name: 'postgresHba',
  argumentSchema: {
    type: 'object',
    required: ['rules'],
    properties: {
      name: TEXT,
      rules: { type: 'array', items: RULE },
      keepBlocks: { type: 'array', items: TEXT },
      server: SERVER,
    },
  },
  validate({ name, rules, server }) {
    validateServer(server);
    if (name !== undefined && (name !== name.trim() || !/^[^\p{Cc}\\]+$/u.test(name)))
      throw new Error('name must be one line of text, without a backslash or spaces at its ends');
    validateRules(rules);
  },
  title: (want) => `PostgreSQL ${idOf(want)}`,
  programs: () => PROGRAMS,
  resources: (want) => [
    {
      kind: KIND,
      id: idOf(want),
      state: { rules: textsOf(want.rules.map(withoutSecrets).flatMap(linesOfRule)).join('; ') },
    },
  ],
  fact: ({ server }) => hbaFact(server),
  beside(state, _, step) {
    const prefix = `${state.path} # BEGIN `;
    const blocks = step().filter(({ kind, id }) => kind === 'line' && id.startsWith(prefix));
    return { ...state, textBlocks: blocks.map(({ id }) => id.slice(prefix.length)) };
  },
  diff,
  after: stateAfter,
  apply(want, changes, state) {
    if (changes.every(({ what }) => what === 'rules')) return install(want.server, undefined);
    const edit = { server: want.server, before: state, after: stateAfter(state, want) };
    return { script: replaceFile(edit, isPrivate(want)), joint: jointOf(edit) };
  },
  expects: (want) => (state) => hasLoaded(stateAfter(state, want), needsTls(want)),
  assumes(want, state) {
    const condition = hasLoaded(state, needsTls(want));
    const joint = jointOf({ server: want.server, before: state, after: state });
    return condition && { ...condition, joint };
  },
  undo: (want, { realPath }) =>
    storedUndo(want.server, {
      files: [{ kind: 'file', id: realPath, state: { type: 'file' } }],
      repeat: {
        name: `reload the client rules of PostgreSQL${locationOf(want.server)}`,
        script: sh`${psql(want.server, [RELOAD, PAUSE])} || [ $? = ${NO_CONNECTION} ]`,
      },
      check: {
        name: `PostgreSQL${locationOf(want.server)} accepts pg_hba.conf`,
        script: sh`broken=$(${psql(want.server, [BROKEN_LINES])}) && [ -z "$broken" ] || { printf '%s\n' "$broken" >&2; exit 1; }`,
      },
    }),
  removal: ({ name, server }) => ({
    kind: KIND,
    adopt: true,
    server: identityOf(server, labelOf(name)),
    script: storedRemoval(
      server,
      install(
        server,
        sh`label=${labelOf(name)} awk '{ line = $0; gsub(/^[ \t]+|[ \t\r]+$/, "", line) }
line == "# BEGIN " ENVIRON["label"] { if (inside) exit; inside = 1 }
!inside { print }
line == "# END " ENVIRON["label"] { inside = 0 }
END { exit inside }' "$file" || refuse "$file has a marker without its partner: add that, or remove the block"`,
      ),
    ),
    exists: ({ lines }) => lines.some(({ text }) => text.trim() === `# BEGIN ${labelOf(name)}`),
  }),
};

const hbaTask = defineTask(hbaType);

/**
 * Manages rules in the `pg_hba.conf` of a PostgreSQL server.
 * @example
 * postgresHba({
 *   rules: [{ type: 'hostssl', database: 'shop', user: 'shop', address: '192.0.2.0/24', method: 'scram-sha-256' }],
 * })
 */
export function postgresHba(want: PostgresHbaWant, options?: WithUndefined<WrittenTaskOptions>): Task {
  return hbaTask(want, options);
}
