import { createHash } from 'node:crypto';
import {
  atomicWrite,
  type Change,
  defineFact,
  defineTask,
  lines,
  newPath,
  type Reply,
  type Script,
  type Secret,
  sh,
} from '../../lib/index.ts';
import { bootOver, defineBootChecks, defineLone } from '../domain/rabbitmq/boot/boot.ts';
import { brokerWord } from '../domain/rabbitmq/erlang/call.ts';
import {
  BROKER_HOME,
  BROKER_SERVICE,
  BROKER_USER,
  setNode,
  underLock,
} from '../domain/rabbitmq/node/commands.ts';
import { cookieFile, findBroker, refuseUnpackaged } from '../domain/rabbitmq/node/process.ts';
import { privateAccess, type Unpackaged } from '../domain/rabbitmq/node/unpackaged.ts';
import { written } from '../domain/resources.ts';

/** The cookie of the broker's account. */
export const COOKIE_FILE = `${BROKER_HOME}/.erlang.cookie`;
/** The folder for markers of unfinished changes. */
const PENDING = '/var/lib/ts-play/owed';
/**
 * Exists from before the change of a running broker until it runs with the new cookie. If a run is killed in between, the
 * next run finishes the change.
 */
const START_PENDING = `${PENDING}/erlang-cookie--start`;

export interface CookieWant {
  readonly cookie: Secret;
  /** The run has made it up. Its hash is not shown, because it differs between a plan and its apply. */
  readonly isNew?: boolean;
  /** The broker that the cookie is for, if it is not in the places of a package. */
  readonly foreign?: Unpackaged | undefined;
}

export interface CookieState {
  /** Mode, owner and group, such as `400 rabbitmq rabbitmq`; undefined if there is no cookie. */
  readonly access: string | undefined;
  /** Of the cookie, in hex. */
  readonly sha256: string | undefined;
  /** Whether the broker was stopped for a new cookie and not started again. */
  readonly stopped: boolean;
}

/** What to do when a running member accepts no new cookie. */
export const WAYS_OUT = `To keep the cookie of the cluster, remove erlang_cookie. To change it, first run on all its hosts: systemctl stop ${BROKER_SERVICE}. Then run this again: it starts the brokers together.`;

/** Prints the sha256 of the cookie in the file `$f`, in hex. */
export const hashOfFile: Script = sh`sum=$(tr -d '\n' <"$f" | sha256sum); printf '%s\n' "\${sum%% *}"`;

function pathOf(unpackaged: Unpackaged | undefined): string {
  return unpackaged ? `${unpackaged.home}/.erlang.cookie` : COOKIE_FILE;
}

const cookieFact = defineFact({
  name: 'Erlang cookie',
  script: sh`${findBroker}
f=${cookieFile}
if [ -f "$f" ]; then
  access=$(stat -c '%a %U %G' "$f")
  echo "access=$access"
  printf sha256=; ${hashOfFile}
fi
if [ -e ${START_PENDING} ]; then echo stopped=yes; fi
case \${access-} in
  *${` ${BROKER_USER} `}*) ;;
  *) id -u "$broker_user" >/dev/null 2>&1 || echo user=missing ;;
esac`,
  parse,
});

/** The broker's Erlang cookie: value, mode 0400 and owner. Only hashes are compared and shown. */
export const cookie = defineTask<CookieWant, CookieState>({
  name: 'erlang-cookie',
  title: ({ foreign: unpackaged }) => `Erlang cookie ${pathOf(unpackaged)}`,
  resources: ({ cookie, foreign: unpackaged }) => [written('file', pathOf(unpackaged), cookie.fingerprint())],
  fact: () => cookieFact,
  diff,
  apply,
});

function parse({ stdout }: Reply): CookieState {
  if (/^user=missing$/m.test(stdout))
    throw new Error(`RabbitMQ is not installed: there is no user ${BROKER_USER}, and no other broker runs`);
  return {
    access: /^access=(.*)$/m.exec(stdout)?.[1],
    sha256: /^sha256=(.*)$/m.exec(stdout)?.[1],
    stopped: /^stopped=yes$/m.test(stdout),
  };
}

function diff(state: CookieState, want: CookieWant): readonly Change[] {
  const changes = [...valueChange(state.sha256, want)];
  const to = state.access && privateAccess(state.access, want.foreign);
  if (state.access !== to) changes.push({ what: 'access', from: state.access, to });
  if (state.stopped) changes.push({ what: 'broker', from: 'stopped', to: 'started' });
  return changes;
}

/** The change of the cookie's value, if any. @param current the output of {@link hashOfFile} */
export function valueChange(
  current: string | undefined,
  { cookie: wanted, isNew }: CookieWant,
): readonly Change[] {
  const sha256 = createHash('sha256').update(wanted.reveal()).digest('hex');
  return current === sha256
    ? []
    : [{ what: 'cookie', from: short(current), to: isNew ? 'new' : short(sha256) }];
}

function apply({ cookie: wanted, foreign: unpackaged }: CookieWant, changes: readonly Change[]): Script {
  const path = pathOf(unpackaged);
  const [owner, group] = unpackaged ? [unpackaged.user] : [BROKER_USER, BROKER_USER];
  const replaced = changes.some(({ what }) => what === 'cookie');
  if (!replaced)
    return lines(
      underLock,
      sh`chown ${group ? `${owner}:${group}` : owner} ${path}`,
      sh`chmod 0400 ${path}`,
      startAgain,
    );
  return lines(
    underLock,
    bootOver,
    sh`case $(systemctl show -p ActiveState --value ${BROKER_SERVICE}) in
  active | activating | reloading | deactivating)
    mkdir -p ${PENDING}
    touch ${START_PENDING}
    ${tellNode(wanted)} ;;
  *) ${unpackaged ? tellNode(wanted) : sh`:`} ;;
esac`,
    // SELinux would log that restorecon may not inherit the lock.
    sh`{ ${atomicWrite(path, wanted, { owner, group, mode: '0400' })}
} 9>&-`,
    startAgain,
  );
}

const setCookie = brokerWord<[cookie: Secret]>('cookie:set');

/**
 * Makes the running node use the new cookie. If that is impossible, stops it: it can't run with another cookie than its tools. A
 * node that has other members and serves clients is never stopped, because the other members would be stopped at the same time.
 */
function tellNode(wanted: Secret): Script {
  return sh`${setCookie(wanted)}
    case $answer in
      accepted) ;;
      *) if [ "$answer" = waits ] || ! ( ${accepts(wanted)} ); then
        ${setNode}
        ${defineLone}
        case $answer$(systemctl show -p ActiveState --value ${BROKER_SERVICE}) in
          waits* | *activating) ;;
          *) if [ ! -d "$d" ] || ! lone; then
            rm -f ${START_PENDING}
            echo "$node runs, but accepts neither the Erlang cookie in its file nor the new one. It was not stopped, because it may have other members." ${WAYS_OUT} >&2
            exit 1
          fi ;;
        esac
        ${refuseUnpackaged}
        # The unit's stop command uses the cookie in the file, so the node is stopped before the file changes.
        systemctl stop ${BROKER_SERVICE}
      fi ;;
    esac`;
}

/** Succeeds if the running node accepts connections with this cookie. The file of the node is not changed. */
export function accepts(cookie: Secret): Script {
  return sh`umask 077
t=$(mktemp -d)
trap 'rm -rf "$t"' EXIT
printf '%s' ${cookie} >"$t/.erlang.cookie"
chmod 0400 "$t/.erlang.cookie"
${setNode}
chown -R "$broker_user" "$t"
# runuser sets HOME to the home folder of the account.
as_broker env HOME="$t" "$broker_tools"/rabbitmqctl -q eval 'node().' >/dev/null 2>&1 9>&-`;
}

/** Starts the broker if it was stopped for the new cookie. A member may wait for the others to start, so it is not waited for. */
const startAgain = sh`if [ -e ${START_PENDING} ]; then
  if [ "$(systemctl show -p ActiveState --value ${BROKER_SERVICE})" != active ]; then
    ( ${defineBootChecks}
    if ! lone; then systemctl start --no-block ${BROKER_SERVICE}
    # A node that was interrupted in its first boot is repaired by the next step.
    else systemctl start ${BROKER_SERVICE} || never_booted || { cannot_boot; exit 1; }; fi )
  fi
  rm -f ${START_PENDING}
fi`;

/** The first 12 digits of a hash, for display. */
function short(sha256: string | undefined): string {
  return sha256 === undefined ? 'none' : `sha256:${sha256.slice(0, 12)}`;
}

/** The sha256 of the existing cookie, in hex; undefined if there is none. */
const hash = defineFact({
  name: 'Erlang cookie',
  script: sh`f=${COOKIE_FILE}; if [ -f "$f" ]; then ${hashOfFile}; fi`,
  parse: ({ stdout }) => stdout.trim() || undefined,
});

/**
 * Writes the cookie before the package creates the broker's account and home folder. The package keeps the file, gives it
 * to the account and starts the broker with it, so that the broker needs no restart.
 */
export const earlyCookie = defineTask<CookieWant, string | undefined>({
  name: 'erlang-cookie-early',
  title: () => 'Erlang cookie, before the broker is installed',
  resources: ({ cookie }) => [written('file', COOKIE_FILE, cookie.fingerprint())],
  fact: () => hash,
  diff: valueChange,
  apply: ({ cookie }) => lines(newPath(BROKER_HOME), atomicWrite(COOKIE_FILE, cookie, { mode: '0400' })),
});
