import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { type UndoOptions, undoPlaybook } from '../../../lib/adhoc/index.ts';
import {
  type Connection,
  connectLocal,
  definePlaybook,
  parseInventory,
  type RunEvent,
  type RunOptions,
  run,
  type Task,
} from '../../../lib/index.ts';
import { quote } from '../../../lib/util/sh.ts';

/** Pairs of a string in the scripts and its replacement. */
export type Replacements = readonly (readonly [string, string])[];

export const IS_ROOT = process.getuid?.() === 0;

const BUSYBOX = process.env['TS_PLAY_BUSYBOX'] ?? 'busybox';
const HAS_BUSYBOX = spawnSync(BUSYBOX, ['true']).status === 0;

/** Declares a test that is skipped, with the reason, on a machine without BusyBox. */
export function itWithBusyBox(title: string, test: Mocha.AsyncFunc): void {
  if (HAS_BUSYBOX) it(title, test);
  else it.skip(`${title}: BusyBox is not installed`);
}

type Options = Partial<RunOptions>;

/** A folder of this machine as a host, with its own folder for records. */
export class World {
  readonly top = realpathSync(mkdtempSync(join(tmpdir(), 'ts-play-undo-')));
  readonly root = join(this.top, 'root');
  readonly store = join(this.top, 'store');

  constructor() {
    mkdirSync(this.root);
  }

  at(name: string): string {
    return join(this.root, name);
  }

  /** Runs shell code in the root. */
  sh(code: string): string {
    return execFileSync('sh', ['-ec', code], { cwd: this.root, encoding: 'utf8' }).trim();
  }

  /** Type, owner, mode and content of all in the root. */
  state(): string {
    return this.sh(
      `find . -printf '%p %y %U:%G %m %l\\n' | sort; find . -type f -exec sha256sum {} + | sort`,
    );
  }

  play(tasks: readonly Task[], options: Options = {}): Promise<Played> {
    return this.run(definePlaybook({ plays: [{ name: 'p', hosts: 'all', tasks }] }), options);
  }

  /** One run, with a play for each task. */
  plays(tasks: readonly Task[], options: Options = {}): Promise<Played> {
    const plays = tasks.map((task, i) => ({ name: `p${i}`, hosts: 'all', tasks: [task] }));
    return this.run(definePlaybook({ plays }), options);
  }

  /** Like `play`, and requires exit code 0. */
  async change(tasks: readonly Task[], options: Options = {}): Promise<Played> {
    const played = await this.play(tasks, options);
    assert.equal(played.exitCode, 0, played.said);
    return played;
  }

  undo(given: UndoOptions = {}, options: Options = {}): Promise<Played> {
    return this.run(undoPlaybook('all', { store: this.store, ...given }), options);
  }

  remove(): void {
    rmSync(this.top, { recursive: true, force: true });
  }

  async run(playbook: Parameters<typeof run>[0], options: Options = {}): Promise<Played> {
    const inventory = await parseInventory(
      'all: { hosts: { here: { ansible_connection: local } } }',
      'hosts.yml',
    );
    const events: RunEvent[] = [];
    const connect = async () => rewriting(this, []);
    const onEvent = (event: RunEvent) => void events.push(event);
    const { exitCode, hosts } = await run(playbook, {
      inventory,
      undo: this.store,
      connect,
      onEvent,
      ...options,
    });
    const [id = ''] = events.flatMap((event) => (event.type === 'applying' && event.record?.id) || []);
    return { exitCode, events, said: saidIn(events), id, roundTrips: hosts['here']?.roundTrips ?? 0 };
  }
}

/** The warnings and errors of a run. */
export function saidIn(events: readonly RunEvent[]): string {
  const said = events.flatMap((event) => {
    if (event.type === 'warning') return event.text;
    return 'error' in event && event.error ? [event.error.what, event.error.why ?? ''] : [];
  });
  return said.join('\n');
}

export interface Played {
  readonly exitCode: number;
  readonly events: readonly RunEvent[];
  /** Warnings and errors. */
  readonly said: string;
  /** The name of its records. */
  readonly id: string;
  readonly roundTrips: number;
}

/** A new world for each test of the current `describe`. */
export function eachWorld(): () => World {
  let world: World;
  beforeEach(() => {
    world = new World();
  });
  afterEach(() => world.remove());
  return () => world;
}

/** `confirmed` starts neither a unit nor a process on this machine. The run, or the spec, starts the script `revert` instead. */
const WITHOUT_TIMER: Replacements = [
  ['[ -w /etc/systemd/system ]', 'false'],
  ['setsid sh "$run/revert"', 'echo 0 >"$run/pid"'],
  ['logger -t', ':'],
];

let ofSuite: Replacements = [];

/** Adds replacements to all worlds while the tests of the current `describe` run. */
export function withReplacements(make: () => Replacements): void {
  before(() => {
    ofSuite = make();
  });
  after(() => {
    ofSuite = [];
  });
}

/** A connection to this machine that replaces texts in all scripts. Pending handlers stay in the world. */
export function rewriting({ top }: World, given: Replacements): Connection {
  const replacements: Replacements = [
    ...given,
    ...ofSuite,
    ...WITHOUT_TIMER,
    ['/var/lib/ts-play-pruned', `${top}/ts-play-pruned`],
    ['[ -O /var/lib ]', 'true'],
    ['/var/lib/ts-play/owed', `${top}/owed`],
    ['=/var/lib/ts-play/postgres-passwords', `=${top}/postgres-passwords`],
    [`\${HOME-}/.local/state/ts-play/postgres-passwords`, `${top}/postgres-passwords`],
    // Without root, other specs may have left markers in these directories, which would take precedence.
    ['.local/state/ts-play/owed-', '.local/state/ts-play/unused-'],
    ['/var/tmp/ts-play-owed-', `${top}/owed-`],
  ];
  const local = connectLocal();
  const rewrite = (chunk: Uint8Array) =>
    Buffer.from(
      replacements.reduce(
        (text, [from, to]) => text.replaceAll(from, () => to),
        Buffer.from(chunk).toString('latin1'),
      ),
      'latin1',
    );
  return {
    run: (command, options) =>
      local.run(command, {
        ...options,
        stdin: (options?.stdin ?? []).map((part) => (part instanceof Readable ? part.map(rewrite) : part)),
      }),
    close: () => local.close(),
  };
}

/** Runs the commands without root, with the world as the home directory. */
export function asNobody({ top }: World, connection: Connection): Connection {
  const prefix = `cd /; HOME=${top} exec setpriv --reuid 65534 --regid 65534 --clear-groups sh -c`;
  return {
    run: (command, options) => connection.run(IS_ROOT ? `${prefix} ${quote(command)}` : command, options),
    close: () => connection.close(),
  };
}

/** The replacements with which scripts find only the programs of BusyBox, and these others. */
export function busyBox(world: World, others: readonly string[] = []): Replacements {
  const bin = join(world.top, 'busybox');
  if (!existsSync(bin)) {
    const locate = (name: string) => world.sh(`command -v ${quote(name)}`);
    const program = locate(BUSYBOX);
    mkdirSync(bin);
    for (const name of world.sh(`${quote(program)} --list`).split('\n'))
      symlinkSync(program, join(bin, name));
    for (const name of others) symlinkSync(locate(name), join(bin, name));
  }
  return [
    ['PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin', `PATH=${bin}`],
    ['/bin/sh -c ', `${bin}/sh -c `],
  ];
}

/** A connection on which scripts find only the programs of BusyBox. */
export function withBusyBox(world: World): Connection {
  return rewriting(world, busyBox(world));
}
