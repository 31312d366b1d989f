import type { BecomeUser } from '../../../connection/become/become-user.ts';
import { withRemoteUser } from '../../../connection/host-login.ts';
import { type HostSession, PROBE_SECONDS, type Shell } from '../../../host/session.ts';
import type { InventoryHost } from '../../../inventory/inventory.ts';
import { overlay } from '../../../inventory/vars/templates.ts';
import { isHandlerTask } from '../../../model/handler.ts';
import { isReadOnly } from '../../../model/resources/reversible.ts';
import type { Task } from '../../../model/task.ts';
import { inputError } from '../../../util/errors.ts';
import type { Target } from '../../predict/basis.ts';
import { becomeUser, canBecome } from '../../prepare/become.ts';
import { namedHost } from '../../prepare/hosts-of.ts';
import type { PlannedPlay } from '../../prepare/plan.ts';
import { hostCopy } from '../../sources/host-copies.ts';
import type { LoginTarget, Running } from '../running.ts';

const indexes = new WeakMap<PlannedPlay['hosts'], ReadonlyMap<string, InventoryHost>>();

/** The hosts of a play. All batches share the map. */
export function hostsByName({ hosts }: PlannedPlay): ReadonlyMap<string, InventoryHost> {
  return indexes.getOrInsertComputed(hosts, () => new Map(hosts.map((host) => [host.name, host])));
}

/** The shells of the hosts, as one play uses them. */
export class Shells {
  readonly #planned: PlannedPlay;
  readonly #running: Running;
  /** Each step asks for these. A host whose login changes is a new object. */
  readonly #becomeUsers: WeakMap<InventoryHost, BecomeUser | undefined>;

  constructor(
    planned: PlannedPlay,
    running: Running,
    becomeUsers = new WeakMap<InventoryHost, BecomeUser | undefined>(),
  ) {
    this.#planned = planned;
    this.#running = running;
    this.#becomeUsers = becomeUsers;
  }

  /** The shells for a branch of the play's roles. */
  forBranch(key: string): Shells {
    if (key === '') return this;
    const branch = `${this.#running.branch}/roles${key}`;
    return new Shells(this.#planned, { ...this.#running, branch }, this.#becomeUsers);
  }

  /** The host's common shell, or the shell of a branch. @throws PlayError `unreachable` */
  session(host: InventoryHost, branch?: string): Promise<HostSession> {
    return this.#running.pool.session(host, this.#become(host), branch);
  }

  /** The session that all branches share, for the play's user or the login user. @throws PlayError `unreachable` */
  commonSession(name: string, isLogin: boolean): Promise<HostSession> {
    const host = this.#host(name);
    return this.#running.pool.session(host, isLogin ? undefined : this.#become(host));
  }

  /** @throws PlayError `unreachable` */
  async of(name: string, isLogin = false): Promise<Shell> {
    const host = this.#host(name);
    const { pool, branch } = this.#running;
    const become = isLogin ? undefined : this.#become(host);
    const common = await pool.session(host, become);
    return branch === '' ? common : branchShell(common, () => pool.session(host, become, branch));
  }

  /** Translates the `become` option of a host's task into `as`, if the task's user differs from the play's user. */
  withUser(name: string, task: Task): Task {
    const { on = name, as, become } = task.options;
    // A handler runs as the user who has its markers.
    if (become === undefined || as !== undefined || isHandlerTask(task)) return task;
    const host = this.#host(on);
    if (become === (this.#become(host) !== undefined)) return task;
    const user = become
      ? becomeUser(host, true, this.#running)?.user
      : this.#running.connections.route(host).user;
    if (user === undefined) return task;
    if (task.confirmed && !isReadOnly(task))
      throw inputError(`"${task.title}" has the option become, so confirmed can't revert it`, {
        next: 'move it outside confirmed()',
      });
    return hostCopy(task, (each) => ({
      ...each,
      options: { ...each.options, as: user },
      probe: { ...each.probe, as: user },
    }));
  }

  /** The shells of a host and of the hosts that its tasks name in `on`. */
  async forTasks(host: string, tasks: readonly Task[]): Promise<(on: string | undefined) => Shell> {
    const names = new Set([host, ...tasks.flatMap(({ options }) => options.on ?? [])]);
    const shells = new Map(
      await Promise.all(
        [...names].map(async (name) => {
          const open = () => this.#shellFor(name, host, tasks);
          return [
            name,
            name === host && this.#running.pool.isDeferred(name) ? lazyShell(open) : await open(),
          ] as const;
        }),
      ),
    );
    return (on = host) => {
      const shell = shells.get(on);
      if (shell === undefined) throw new RangeError(`no session for ${on}`);
      return shell;
    };
  }

  /**
   * The session for scripts of any user, and their option `as`. Only root and the play's user get one of their own, because a
   * login has few channels.
   * @param user none for the login user
   */
  async forUser(
    host: InventoryHost,
    user: string | undefined,
  ): Promise<{ session: HostSession; as?: string; become?: BecomeUser | undefined }> {
    const { pool, connections, branch } = this.#running;
    const open = (become: BecomeUser | undefined) => pool.session(host, become, branch);
    if (user === undefined || user === connections.route(host).user)
      return { session: await open(undefined) };
    const own = this.#become(host);
    if (user === own?.user) return { session: await open(own), become: own };
    if (own?.user === 'root') return { session: await open(own), as: user };
    const vars = overlay(host.vars, { ansible_become: true, ansible_become_user: user });
    const become = becomeUser({ ...host, vars }, user, this.#running);
    // `as` needs sudo.
    if (user !== 'root' && become?.method === 'sudo') return { session: await open(undefined), as: user };
    return { session: await open(become), become };
  }

  /** The host and the user of a host's selected tasks, or of those that it delegates to `on`. */
  loginFor(name: string, selected: readonly Task[], on = name): LoginTarget {
    const host = this.#host(on);
    if (!isLoginOnly(on, name, selected)) return { host, become: this.#planned.play.become };
    return { host: { ...host, vars: overlay(host.vars, { ansible_become: false }) }, become: false };
  }

  /** Where a host's task runs, and as whom. */
  targetOf(name: string, { options: { on = name, as } }: Pick<Task, 'options'>): Target {
    const host = this.#host(on);
    return { host, user: as ?? this.#become(host)?.user ?? this.#running.connections.route(host).user };
  }

  /** Whether `-b` would let the tasks run as another user. */
  canBecome(host: InventoryHost): boolean {
    return canBecome(host, this.#planned.play.become, this.#running);
  }

  async #shellFor(name: string, owner: string, tasks: readonly Task[]): Promise<Shell> {
    if (isLoginOnly(name, owner, tasks)) return this.of(name, true);
    const host = this.#host(name);
    const hasLoginTask = tasks.some(({ options: { on = owner, become } }) => on === name && become === false);
    if (!hasLoginTask || this.#become(host) === undefined) return this.of(name);
    const { withLoginShell } = await import('./login-shell.ts');
    return withLoginShell(
      await this.of(name),
      await this.of(name, true),
      this.#running.connections.route(host).user,
    );
  }

  #become(host: InventoryHost): BecomeUser | undefined {
    if (!this.#becomeUsers.has(host))
      this.#becomeUsers.set(host, becomeUser(host, this.#planned.play.become, this.#running));
    return this.#becomeUsers.get(host);
  }

  #host(name: string): InventoryHost {
    return (
      hostsByName(this.#planned).get(name) ??
      withRemoteUser(namedHost(name, this.#running.options.inventory), this.#planned.play.remoteUser)
    );
  }
}

/** Whether all tasks that are delegated to a host have `become: false`. Such a host, often the controller, needs no sudo. */
function isLoginOnly(name: string, owner: string, tasks: readonly Task[]): boolean {
  const delegated = name === owner ? [] : tasks.filter(({ options }) => options.on === name);
  return delegated.length > 0 && delegated.every(({ options }) => options.become === false);
}

/** A shell that logs in when it is first used. */
function lazyShell(open: () => Promise<Shell>): Shell {
  let opened: Shell | undefined;
  const shell = async () => {
    opened ??= await open();
    return opened;
  };
  return {
    probeSeconds: PROBE_SECONDS,
    ask: async (...given) => (await shell()).ask(...given),
    async *poll(...given) {
      yield* (await shell()).poll(...given);
    },
    apply: async (...given) => (await shell()).apply(...given),
    download: async (...given) => (await shell()).download(...given),
    outdate: () => opened?.outdate(),
  };
}

/**
 * The shell of a host in a branch of `parallel`. A host may be in several branches, and a shell does one thing at a time. So
 * this branch makes its changes in a shell of its own. Until the common shell changes something, it also reads for this
 * branch, because it may already know the answers: a run without changes opens no further shell.
 */
function branchShell(common: HostSession, own: () => Promise<HostSession>): Shell {
  return {
    probeSeconds: common.probeSeconds,
    ask: async (...given) => (common.changes > 0 ? await own() : common).ask(...given),
    async *poll(...given) {
      yield* (common.changes > 0 ? await own() : common).poll(...given);
    },
    apply: async (...given) => (await own()).apply(...given),
    download: async (...given) => (await own()).download(...given),
    outdate: () => common.outdate(),
  };
}
