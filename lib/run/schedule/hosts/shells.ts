import { withRemoteUser } from '../../../connection/host-login.ts';
import type { BecomeUser } from '../../../host/become/become-user.ts';
import type { HostSession, Shell } from '../../../host/session.ts';
import type { InventoryHost } from '../../../inventory/inventory.ts';
import { overlay } from '../../../inventory/vars/templates.ts';
import type { Task } from '../../../model/task.ts';
import type { StepRecords } from '../../../undo/record/step-records.ts';
import type { Target } from '../../predict/basis.ts';
import { becomeUser, canBecome } from '../../prepare/become.ts';
import { namedHost } from '../../prepare/hosts-of.ts';
import type { PlannedPlay } from '../../prepare/plan.ts';
import type { Running } from '../running.ts';

/** The shells of the hosts, as one play uses them. */
export class Shells {
  readonly #planned: PlannedPlay;
  readonly #running: Running;
  #hosts: ReadonlyMap<string, InventoryHost> | undefined;

  constructor(planned: PlannedPlay, running: Running) {
    this.#planned = planned;
    this.#running = running;
  }

  /** The shells for a branch of the play's roles. */
  forBranch(key: string): Shells {
    if (key === '') return this;
    return new Shells(this.#planned, { ...this.#running, branch: `${this.#running.branch}/roles${key}` });
  }

  /** The host's common shell, or the shell of a branch. @throws PlayError `unreachable` */
  session(host: InventoryHost, branch?: string): Promise<HostSession> {
    return this.#running.pool.session(host, this.#become(host), branch);
  }

  /** @throws PlayError `unreachable` */
  async of(name: string): Promise<Shell> {
    const host = this.#host(name);
    const common = await this.session(host);
    const { branch } = this.#running;
    return branch === '' ? common : branchShell(common, () => this.session(host, branch));
  }

  /** The shells of a host and of the hosts that its tasks name in `on`. */
  async forTasks(host: string, tasks: readonly Task[]): Promise<(on: string | undefined) => Shell> {
    const names = new Set([host, ...tasks.flatMap(({ options }) => options.on ?? [])]);
    const shells = new Map(
      await Promise.all([...names].map(async (name) => [name, await this.of(name)] as const)),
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
  ): Promise<{ session: HostSession; as?: string }> {
    const { pool, connections, branch } = this.#running;
    const open = (become: BecomeUser | undefined) => pool.session(host, become, branch);
    if (user === undefined || user === connections.route(host).user)
      return { session: await open(undefined) };
    const own = this.#become(host);
    if (user === own?.user) return { session: await open(own) };
    if (own?.user === 'root') return { session: await open(own), as: user };
    const vars = overlay(host.vars, { ansible_become: true, ansible_become_user: user });
    const become = becomeUser({ ...host, vars }, user, this.#running);
    // `as` needs sudo.
    if (user !== 'root' && become?.method === 'sudo') return { session: await open(undefined), as: user };
    return { session: await open(become) };
  }

  /** What records the changes of a step on a host. */
  async records(name: string, tasks: readonly Task[], shell: () => Shell): Promise<StepRecords> {
    const { stepRecords } = await import('./recorded-step.ts');
    const target = (on = name) => ({ host: this.#host(on), become: this.#planned.play.become });
    return stepRecords(tasks, shell, target, this.#running);
  }

  /** Where a host's task runs, and as whom. */
  targetOf(name: string, { options: { on = name, as } }: Task): Target {
    const host = this.#host(on);
    return { host, user: as ?? this.#become(host)?.user ?? this.#running.connections.route(host).user };
  }

  /** Whether `-b` would let the tasks run as another user. */
  canBecome(host: InventoryHost): boolean {
    return canBecome(host, this.#planned.play.become, this.#running);
  }

  #become(host: InventoryHost): BecomeUser | undefined {
    return becomeUser(host, this.#planned.play.become, this.#running);
  }

  #host(name: string): InventoryHost {
    this.#hosts ??= new Map(this.#planned.hosts.map((host) => [host.name, host]));
    return (
      this.#hosts.get(name) ??
      withRemoteUser(namedHost(name, this.#running.options.inventory), this.#planned.play.remoteUser)
    );
  }
}

/**
 * The shell of a host in a branch of `parallel`. A host may be in several branches, and a shell does one thing at a time. So
 * this branch makes its changes in a shell of its own. Until the common shell changes something, it also reads for this
 * branch, because it may already know the answers: a run without changes opens no further shell.
 */
function branchShell(common: HostSession, own: () => Promise<HostSession>): Shell {
  return {
    lookSeconds: common.lookSeconds,
    ask: async (...given) => (common.changes > 0 ? await own() : common).ask(...given),
    apply: async (...given) => (await own()).apply(...given),
    download: async (...given) => (await own()).download(...given),
    outdate: () => common.outdate(),
  };
}
