// For an administrator who can't read `pg_authid`, a login as the role tells whether a password is the role's.
import {
  type Fact,
  type JointItem,
  type JointProbe,
  lines,
  type Script,
  type Secret,
  sh,
} from '../../index.ts';
import { type ServerCatalog, serverFact, serverScript } from './catalog.ts';
import { definePg, type PostgresServer } from './server.ts';
import { literal } from './sql.ts';

/** Undefined if the login says nothing about the password. */
export type Verdict = 'same' | 'another' | undefined;

interface Login {
  readonly name: string;
  readonly password: Secret;
}

const CONCURRENT_LOGINS = 4;
/** A line of the output: the login's number, and its verdict. */
const VERDICT = /^login (\d+) (same|another)$/;

/**
 * Lists the logins that the server can judge. It rejects an expired password like a wrong one. A pooler has its own passwords, and
 * passes the application's name on with SET instead of in the connection request.
 */
function judgedLogins(logins: readonly Login[]): string {
  return `SELECT 'judged ' || n FROM unnest(ARRAY[${logins.map(({ name }) => literal(name))}]) WITH ORDINALITY AS given (name, n)
  JOIN pg_roles ON rolname = name
  WHERE NOT has_table_privilege('pg_authid', 'SELECT') AND coalesce(rolvaliduntil, 'infinity') > now() + interval '1 hour'
    AND (SELECT source = 'client' AND setting = 'ts-play' FROM pg_settings WHERE name = 'application_name');`;
}

/**
 * The first attempt, without a password, finds out whether the server asks for one. libpq names the password file only for the
 * error "invalid password", in any language of the server. LOGIN, CONNECT and the limits are tested after the password.
 */
function defineLogin(server: PostgresServer | undefined, { name, password }: Login, n: number): Script {
  const asRole = { ...server, user: name, password: undefined, passwordFile: undefined };
  return sh`login_${n}() (
${definePg({ ...asRole, passwordFile: '/dev/null' })}
case $(pg_alone 2>&1) in *'no password supplied'*) ;; *) exit ;; esac
${definePg({ ...asRole, password })}
case $(pg_alone 2>&1 && echo 'has logged in') in
  *'password retrieved from file'*) echo login ${n} another ;;
  *'has logged in' | *'is not permitted to log in'* | *'permission denied for database'* | *'too many connections for'*) echo login ${n} same ;;
esac
)`;
}

function loginScript(
  server: PostgresServer | undefined,
  logins: readonly Login[],
  newPassword?: Secret,
): Script {
  return lines(
    sh`catalog=$(${serverScript(server, newPassword, [judgedLogins(logins)])}) || exit`,
    sh`printf '%s\n' "$catalog" | sed '/^judged /d'`,
    ...logins.map((login, i) => defineLogin(server, login, i + 1)),
    sh`started=0
for n in $(printf '%s\n' "$catalog" | sed -n 's/^judged //p'); do
  "login_$n" </dev/null &
  started=$((started + 1))
  if [ "$started" = ${CONCURRENT_LOGINS} ]; then wait; started=0; fi
done
wait`,
  );
}

/** The item of a joint probe holds no secret, so it only stands for its login. */
const LOGINS = new WeakMap<JointItem, Login>();

function jointLogins(server: PostgresServer | undefined): JointProbe {
  return {
    name: `PostgreSQL logins ${JSON.stringify({ ...server, password: undefined })}`,
    isSlow: true,
    script: (items) =>
      loginScript(
        server,
        items.flatMap((item) => LOGINS.get(item) ?? []),
      ),
    split(reply, items) {
      // Only the script of a single task reports a missing psql.
      if (reply.code === 127) return undefined;
      const { catalog, verdicts } = readOutput(reply.stdout);
      return items.map((_, i) => {
        const verdict = verdicts.get(i + 1);
        return { ...reply, stdout: verdict ? `${catalog}\nlogin 1 ${verdict}` : catalog };
      });
    },
  };
}

function readOutput(stdout: string): { catalog: string; verdicts: ReadonlyMap<number, Verdict> } {
  const all = stdout.split('\n');
  const matches = all.map((line) => VERDICT.exec(line)).filter((match) => match !== null);
  return {
    catalog: all.filter((line) => !VERDICT.test(line)).join('\n'),
    verdicts: new Map(matches.map(([, n, verdict]) => [Number(n), verdict as Verdict])),
  };
}

/** As `serverFact`, with the verdict of a login. The logins of a server's tasks share one script. */
export function loginFact<State>(
  server: PostgresServer | undefined,
  login: Login,
  select: (catalog: ServerCatalog, verdict: Verdict) => State,
  newPassword?: Secret,
): Fact<State> {
  const item = [login.name];
  LOGINS.set(item, login);
  const fact = serverFact(server, (catalog) => catalog, newPassword);
  return {
    ...fact,
    script: loginScript(server, [login], newPassword),
    joint: newPassword ? undefined : { probe: jointLogins(server), item },
    parse(reply) {
      const { catalog, verdicts } = readOutput(reply.stdout);
      return select(fact.parse({ ...reply, stdout: catalog }), verdicts.get(1));
    },
  };
}
