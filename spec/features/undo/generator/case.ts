// Runs one generated playbook and its rollback, and observes the files from outside.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import {
  action,
  confirmed,
  file,
  type Play,
  PlayError,
  type RunEvent,
  sh,
  type Task,
} from '../../../../lib/index.ts';
import { resumeRun, runRequest, undoRun } from '../../../../lib/request/index.ts';
import { fakeSystemd } from '../service.ts';
import { asNobody, busyBox, IS_ROOT, type Replacements, rewriting, type World } from '../world.ts';
import { changedPaths, type Files, readFiles } from './files.ts';
import type { Observation } from './guarantees.ts';
import { type Pick, picker } from './random.ts';
import { FOR_CONFIRMED, FOR_UNDO, LOW_LIMITS, type Scenario } from './scenarios.ts';
import { VAULT, writeInventory } from './vault.ts';

/** The circumstances of a case. Without root, the spec can neither switch the user nor mount a small disk. */
export function variantOf(seed: number) {
  const pick = picker(-seed);
  const run = pick(['whole', 'whole', 'whole', 'failed', 'retried', 'resumed', 'confirmed'] as const);
  const trouble = pick([
    'none',
    'none',
    'none',
    'force',
    'kill',
    'kill',
    'full in run',
    'full in undo',
  ] as const);
  const generators = Array.from({ length: pick([1, 2]) }, () =>
    pick(run === 'confirmed' ? FOR_CONFIRMED : FOR_UNDO),
  );
  const host = pick(['GNU', 'GNU', 'no root', 'BusyBox'] as const);
  return {
    run,
    trouble: run === 'confirmed' ? 'none' : trouble,
    generators,
    host,
    isEncrypted: pick([true, true, false]),
  };
}

/** The play reads every variable of the vault, so that the run masks all its words. */
function playOf(name: string, tasks: readonly Task[]): Play {
  return {
    name,
    hosts: 'all',
    tasks({ vars }) {
      for (const [key, value] of Object.entries(VAULT)) assert.equal(vars[key], value);
      return tasks;
    },
  };
}

export class Case {
  readonly #world: World;
  readonly #pick: Pick;
  readonly #variant: ReturnType<typeof variantOf>;
  readonly #scenarios: readonly (Scenario & { readonly name: string })[];
  readonly #journal: string;
  readonly #hasSmallDisk: boolean;
  readonly #replacements: Replacements;
  readonly #groups: (readonly string[])[] = [];
  readonly #output: RunEvent[] = [];
  #inventory = {};

  constructor(world: World, seed: number, variant = variantOf(seed)) {
    this.#world = world;
    this.#pick = picker(seed);
    this.#variant = variant;
    const { trouble, generators, host } = this.#variant;
    this.#journal = mkdtempSync(`${world.top}-runs-`);
    const mount = () => spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=4m,mode=700', 'tmpfs', world.top]);
    this.#hasSmallDisk = trouble.startsWith('full') && IS_ROOT && mount().status === 0;
    if (this.#hasSmallDisk) execFileSync('mkdir', [world.root]);
    this.#scenarios = generators.map((generate, i) => {
      const name = i === 0 ? VAULT.db_user : VAULT.env;
      return {
        name,
        ...generate({ pick: this.#pick, name, dir: world.at(name), aside: `${world.top}/${name}` }),
      };
    });
    this.#replacements = [
      ...LOW_LIMITS,
      ...(host === 'BusyBox' ? busyBox(world, ['git']) : []),
      ...fakeSystemd(world),
    ];
  }

  dispose(): void {
    rmSync(this.#journal, { recursive: true });
    if (this.#hasSmallDisk) execFileSync('umount', ['-l', this.#world.top]);
  }

  async observe(): Promise<Observation> {
    const { run, trouble } = this.#variant;
    this.#inventory = await writeInventory(`${this.#journal}/project`, this.#variant.isEncrypted);
    writeFileSync(this.#world.at('unrelated'), 'old');
    this.#inScenarios(({ given }) => given);
    const initial = this.#files();
    const outcome = run === 'confirmed' ? await this.#revert() : await this.#runAndUndo();
    const isKeyRequired = this.#scenarios.some(({ name }) =>
      existsSync(`${this.#world.top}/${name}.required`),
    );
    return {
      ...outcome,
      world: this.#world,
      initial,
      after: this.#files(),
      groups: this.#groups,
      output: this.#variant.isEncrypted ? JSON.stringify([this.#output, ...readFiles(this.#journal)]) : '',
      isForced: trouble === 'force',
      isLockedOut: this.#isLockedOut(),
      mayKeepAll: this.#hasSmallDisk || isKeyRequired,
      mayKeepSome: run !== 'confirmed' && this.#scenarios.some(({ mayRemain }) => mayRemain),
    };
  }

  async #revert() {
    const failing = file({ path: this.#world.at('missing/f'), content: '' });
    const tasks = confirmed({
      tasks: [...this.#plays().flat(), action({ title: 'wait', run: sh`:`, changedWhen: false }), failing],
    });
    const initial = this.#files();
    let before = initial;
    const { events, context } = this.#context(this.#meanwhile(), (event) => {
      if (event.type !== 'task' || event.status !== 'failed' || before !== initial) return;
      this.#groups.push(changedPaths(initial, this.#files()));
      this.#inScenarios(({ later }) => later);
      before = this.#files();
    });
    await runRequest(this.#request(), {
      ...context,
      playbook: { plays: [playOf('p', tasks)] },
    });
    return {
      before,
      events,
      isSuccess: JSON.stringify(events).includes('has reverted the changes: '),
      counted: undefined,
    };
  }

  async #runAndUndo() {
    const { trouble } = this.#variant;
    if (trouble === 'full in run') this.#fillDisk(this.#pick([100, 140, 200]));
    await this.#run();
    rmSync(`${this.#world.top}/filler`, { force: true });
    this.#inScenarios(({ later }) => later && `{ ${later}; } 2>/dev/null || :`);
    if (trouble === 'full in undo') this.#fillDisk(this.#pick([0, 8, 24, 60]));
    const before = this.#files();
    if (trouble === 'kill') await this.#undo(this.#killer());
    const counted = this.#files();
    return { before, counted, ...(await this.#undo([])) };
  }

  async #run(): Promise<void> {
    const { run } = this.#variant;
    const repaired = `${this.#journal}/repaired`;
    const lists = this.#plays();
    const test = action({ title: 'test', run: sh`[ -e ${repaired} ]` });
    // A retry repeats all tasks, so only the tasks before the first scenario, which are idempotent, precede its failure.
    if (run !== 'whole') lists.splice(run === 'retried' ? 1 : this.#pick([...lists.keys()]) + 1, 0, [test]);
    const playbook = { plays: lists.map((tasks, i) => playOf(String(i), tasks)) };
    let last = this.#files();
    const { context } = this.#context(this.#meanwhile(), (event) => {
      if (event.type !== 'play-end') return;
      const now = this.#files();
      if (lists[Number(event.play)]?.[0]?.type !== 'action') this.#groups.push(changedPaths(last, now));
      last = now;
    });
    await runRequest(this.#request(), { ...context, playbook });
    if (this.#pick([true, true, false])) this.#world.sh(`chmod 755 ${this.#journal}; touch ${repaired}`);
    if (run === 'retried') await runRequest(this.#request(), { ...context, playbook });
    if (run === 'resumed') await resumeRun(1, { journal: this.#journal }, { ...context, playbook });
  }

  async #undo(replacements: Replacements) {
    const { events, context } = this.#context(replacements);
    const force = this.#variant.trouble === 'force';
    const { exitCode } = await undoRun(
      undefined,
      { journal: this.#journal, scripts: true },
      { ...context, force },
    );
    return { events, isSuccess: exitCode === 0 };
  }

  #plays(): (readonly Task[])[] {
    return [
      [file({ path: this.#world.at('unrelated'), content: 'new' })],
      ...this.#scenarios.flatMap(({ plays }) => plays),
    ];
  }

  #request() {
    return { playbook: 'site', ...this.#inventory, journal: this.#journal, undo: this.#world.store };
  }

  #context(replacements: Replacements, listener?: (event: RunEvent) => void) {
    const events: RunEvent[] = [];
    const connect = async () => {
      if (this.#isLockedOut())
        throw new PlayError({ kind: 'unreachable', code: 'login-refused', what: 'here refused the login' });
      const connection = rewriting(this.#world, [...this.#replacements, ...replacements]);
      return this.#variant.host === 'no root' ? asNobody(this.#world, connection) : connection;
    };
    const onEvent = (event: RunEvent) => {
      events.push(event);
      this.#output.push(event);
      listener?.(event);
    };
    return { events, context: { connect, reporters: [{ onEvent, async end() {} }] } };
  }

  #meanwhile(): Replacements {
    return this.#scenarios.flatMap(({ meanwhile = [] }) => meanwhile);
  }

  /** Kills the process group of the batch before one of the programs that change the compared files. */
  #killer(): Replacements {
    const { top, root } = this.#world;
    const count = this.#pick([1, 2, 3, 4, 5, 6, 8, 11, 15]);
    const tick = `tick() { case $PWD in ${root}*) echo >>${top}/ticks; [ $(wc -l <${top}/ticks) != ${count} ] || kill -KILL 0 ;; esac; }`;
    const programs = ['mv', 'cp', 'rm', 'rmdir', 'mkdir', 'chmod'].map(
      (name) => `${name}() { tick; command ${name} "$@"; }`,
    );
    return [['umask 022; cd /\n', `${[tick, ...programs].join('; ')}; umask 022; cd /\n`]];
  }

  #fillDisk(freeKiB: number): void {
    if (!this.#hasSmallDisk) return;
    const { bavail, bsize } = statfsSync(this.#world.top);
    writeFileSync(`${this.#world.top}/filler`, Buffer.alloc(Math.max(0, bavail * bsize - freeKiB * 1024)));
  }

  #inScenarios(codeOf: (scenario: Scenario) => string | undefined): void {
    const parts = this.#scenarios.map(
      (each) => `( mkdir -p ${each.name}; cd ${each.name}\n${codeOf(each) ?? ':'}\n)`,
    );
    if (this.#variant.host === 'no root' && IS_ROOT)
      parts.push('find .. ! -user 65534 -exec chown -h 65534:65534 {} +');
    this.#world.sh(parts.join('\n'));
  }

  #isLockedOut(): boolean {
    const { top, root } = this.#world;
    return this.#scenarios.some(
      ({ name }) => existsSync(`${top}/${name}.required`) && !existsSync(`${root}/${name}/authorized_keys`),
    );
  }

  #files(): Files {
    return readFiles(this.#world.root);
  }
}
