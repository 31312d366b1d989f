import type { HostView, RoleHost, Script, StepContext, Task } from '../../../../lib/index.ts';
import type { Phases } from '../sequence.ts';

/** A service on one proxy. */
export interface ServiceState {
  readonly isRunning: boolean;
  /** systemd neither runs the service nor is about to start it. */
  readonly isStopped?: boolean;
  /** None of the files exists that let a package start the service. */
  readonly isNew?: boolean;
  /** An earlier run has started a change, and has neither verified it nor rolled it back. */
  readonly isUnfinished: boolean;
  /** drain.ts has stopped the service. */
  readonly isDrained: boolean;
}

/** One proxy before a change. */
export interface ProxyBefore<V> extends ServiceState {
  readonly host: RoleHost<V>;
  /** The tasks that install, configure and start the service. */
  readonly tasks: readonly Task[];
  /** The tasks that would change its files or its program. */
  readonly differing: readonly Task[];
}

/** Whether the change needs a backup and a rollback. A service that does not run has nothing to lose. */
export function isDue<V>({ differing, isUnfinished }: ProxyBefore<V>): boolean {
  return isUnfinished || differing.length > 0;
}

/** How one proxy changes. `resume` runs after all proxies have changed. */
export interface ProxyCycle extends Pick<Phases, 'drain' | 'change' | 'verify' | 'resume'> {
  /** The files and links that a rollback restores. */
  readonly paths: readonly string[];
  /** Makes the service use the restored files, whose paths are in `$restored`. */
  readonly activate: Script;
}

/** What differs between a change of HAProxy and a change of Keepalived. */
export interface ProxyChange<V> {
  /** Whether proxies with the old and the new settings can't run side by side. */
  readonly isSimultaneous: boolean;
  /** The virtual IPs afterwards. Default: the ones that are in use now. */
  readonly vips?: readonly string[];
  cycleOf(proxy: ProxyBefore<V>, heldVips: readonly string[]): ProxyCycle;
  /** A test of the changed proxies that also needs the other hosts. @throws PlayError `failed` */
  observe?(context: StepContext<V>, changed: readonly HostView[], vips: readonly string[]): Promise<void>;
  /** Logs in through the changed proxies. @param vips the virtual IPs that they hold @throws PlayError `failed` */
  testLogins?(context: StepContext<V>, changed: readonly HostView[], vips: readonly string[]): Promise<void>;
}

/** The same tasks for a service that must stay stopped. It reads its files when it starts. */
export function withoutStart(tasks: readonly Task[]): readonly Task[] {
  return withoutHandlers(tasks.filter(({ type }) => type !== 'service'));
}

/** The same tasks for a service that starts after them, and so needs no restart or reload. */
export function withoutHandlers(tasks: readonly Task[]): readonly Task[] {
  return tasks.map((task) => ({ ...task, options: { ...task.options, notify: [] } }));
}
