import type { HostSession } from '../../host/session.ts';
import type { InventoryHost } from '../../inventory/inventory.ts';
import type { Play } from '../../model/play.ts';
import type { Change } from '../../model/task.ts';
import type { PlayError } from '../../util/errors.ts';

/** What an ad hoc command does on each host, instead of roles and tasks. Hosts don't wait for each other. */
export interface HostWork {
  /** The name of the work in events, like the title of a task. */
  readonly title: string;
  /** @throws PlayError `failed` if the work failed on this host */
  run(host: WorkHost): Promise<WorkResult>;
}

/** A host, as ad hoc work sees it. */
export interface WorkHost {
  readonly host: InventoryHost;
  /** Connects to the host when it is called first. @throws PlayError `unreachable` */
  session(): Promise<HostSession>;
  /** Shows a line of output. */
  print(stream: 'stdout' | 'stderr', line: string): void;
}

/** How the work ended on a host. */
export interface WorkResult {
  readonly status: 'ok' | 'changed' | 'failed';
  readonly changes?: readonly Change[];
  /** The exit code of a command. */
  readonly code?: number;
  readonly error?: PlayError;
}

/** A play that does ad hoc work. It has no roles and no tasks. */
export interface WorkPlay extends Play {
  readonly work: HostWork;
}

/** The ad hoc work of a play, if it has any. */
export function workOf(play: Play): HostWork | undefined {
  return 'work' in play ? (play as WorkPlay).work : undefined;
}
