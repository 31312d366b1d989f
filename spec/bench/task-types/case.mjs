// @ts-check
// What a case of the part task-types is. Its playbook imports the cases too, so they import no library.

/** @typedef {typeof import('../../../lib/index.ts') & typeof import('../../../lib/extras/postgres/api.ts')} Library */
/** @typedef {import('../../../lib/index.ts').TaskList[number]} Tasks */

/**
 * All shell code runs on the host with `set -e`, in {@link DIR}, with the size in `$N` and with {@link FUNCTIONS}.
 * @typedef {object} Case
 * @property {readonly number[]} [sizes] by default 5 and 50
 * @property {(t: Library, numbers: number[], sources: string) => Tasks} tasks `sources` is a directory of the controller
 * @property {string} script checks and changes the same things by hand
 * @property {boolean} [isLocal] the script runs on the controller instead, in `sources`, with `$SSH` and `$HOST`
 * @property {string} [setup] runs once, also if several cases have it
 * @property {string} [given] runs before each first run, in an empty directory
 * @property {string} [state] prints what both must reach; by default the directory's files. The controller's files in `sources/fetched` count too.
 * @property {string} [reset] removes what is outside the directory, and may fail
 * @property {boolean} [alwaysChanges]
 */

export const DIR = '/srv/bench';
/** What `setup` creates. {@link SERVE} makes it available at {@link URL}. */
export const FIXTURES = '/srv/bench-fixtures';
export const URL = 'http://127.0.0.1:8099';
export const SERVE = `systemctl -q is-active fixtures || systemd-run -q -u fixtures python3 -m http.server -b 127.0.0.1 -d ${FIXTURES} 8099
curl -fso /dev/null --retry 9 --retry-connrefused --retry-delay 1 ${URL}`;

export const FUNCTIONS = `export DEBIAN_FRONTEND=noninteractive
differs() { ! printf '%s\\n' "$2" | cmp -s - "$1"; }
write() { printf '%s\\n' "$2" >"$1.new"; mv "$1.new" "$1"; }
put() { if differs "$@"; then write "$@"; fi; }
files() { find "$@" -printf '%p %y %m %u:%g %l\\n' | sort; find "$@" -type f -exec sha256sum {} + | sort; }`;

/** Shell code that runs for each number, which is in `$i`. @param {string} code */
export const loop = (code) => `for i in $(seq "$N"); do\n${code}\ndone`;

/**
 * One task for each number.
 * @param {(t: Library, i: number, sources: string) => Tasks} task
 * @returns {Case['tasks']}
 */
export const each = (task) => (t, numbers, sources) => numbers.map((i) => task(t, i, sources));

/** A public key, different for each number up to 899. @param {number} i */
export const publicKey = (i) => `${KEY_START}${100 + i} bench`;
const KEY_START = `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIA${'0'.repeat(39)}`;
/** The same in shell code. */
export const PUBLIC_KEY = `"${KEY_START}$((100 + i)) bench"`;
