import {
  DefaultRenderer,
  Listr,
  ListrDefaultRendererLogLevels,
  ListrLogger,
  type ListrRendererTask,
  type ListrTask,
  ProcessOutput,
} from 'listr2';
import type { Stream } from '../options.ts';
import type { HostState, PlayState } from '../state.ts';
import type { Paint, Style } from '../text/paint.ts';
import type { PlayFrame } from './frame.ts';
import { liveView } from './suspension.ts';

/** Must be less than 100 ms, the interval of the spinner. */
const MIN_FRAME_MS = 60;

export interface Screen {
  readonly stdout: Stream;
  readonly stderr: Stream;
  readonly paint: Paint;
  readonly plays: readonly PlayState[];
  /** What to draw now, and lines to draw below it; called for every frame. */
  frame(): { readonly plays: ReadonlyMap<PlayState, PlayFrame>; readonly footer: readonly string[] };
  /** Whether the host's row shows no spinner, because nothing runs on it. */
  isIdle(host: HostState): boolean;
  /** Resolves when the run has ended. */
  readonly over: Promise<unknown>;
  /** Resolves with true when the play has begun, with false when the run has ended before. */
  started(play: PlayState): Promise<boolean>;
  /** Resolves with true when the host has failed, with false when its play has ended before. */
  failed(play: PlayState, host: HostState): Promise<boolean>;
}

/** Whether a row shows no spinner, by the id of the Listr task that draws it. */
type Rows = Map<string, () => boolean>;

/**
 * Draws plays as Listr tasks and hosts as their subtasks until all have ended, then clears the output.
 * Listr handles states, spinner, redraws and the cursor; the text of each row comes from the frame.
 */
export async function drawUntilEnd(screen: Screen): Promise<void> {
  const rows: Rows = new Map();
  const renderer = rendererFor(screen, rows, (): void => refresh(screen, rows, listr.tasks));
  const output = new ProcessOutput(screen.stdout as NodeJS.WriteStream, screen.stderr as NodeJS.WriteStream);
  const listr = new Listr<object, Renderer, 'silent'>(
    [
      ...screen.plays.map((play) => playTask(screen, play)),
      // It draws the footer, and keeps the frame on the screen between the last play and the recap.
      { task: () => screen.over },
    ],
    {
      renderer,
      rendererOptions: {
        clearOutput: true,
        formatOutput: 'truncate',
        showErrorMessage: false,
        showSkipMessage: false,
        collapseErrors: true,
        logger: new ListrLogger({ useIcons: true, toStderr: [], processOutput: output }),
        color: colours(screen.paint),
      },
      exitOnError: false,
      collectErrors: false,
      // The run handles Ctrl-C; its events then end the drawing.
      registerSignalListeners: false,
      // Plays can run side by side.
      concurrent: true,
    },
  );
  await listr.run({});
}

function playTask(screen: Screen, play: PlayState): ListrTask<object, Renderer> {
  return {
    title: play.play,
    task: async (_, task) => {
      if (!(await screen.started(play))) return task.skip(play.play);
      const hosts = [...play.hosts.values()];
      return task.newListr(
        hosts.map((host) => hostTask(screen, play, host)),
        { concurrent: true, exitOnError: false },
      );
    },
  };
}

function hostTask(screen: Screen, play: PlayState, host: HostState): ListrTask<object, Renderer> {
  return {
    title: host.host,
    task: async () => {
      if (await screen.failed(play, host)) throw new Error(host.host);
    },
  };
}

type Renderer = ReturnType<typeof rendererFor>;
type Tasks = Listr<object, Renderer, 'silent'>['tasks'];

/** Gives every row its text; a row without text is not drawn. */
function refresh(screen: Screen, rows: Rows, tasks: Tasks): void {
  const { plays: shown, footer } = screen.frame();
  tasks.forEach((task, i) => {
    const play = screen.plays[i];
    if (play === undefined) {
      rows.set(task.id, () => true);
      task.title = [...unplannedLines(shown, screen.plays), ...footer].join('\n');
      return;
    }
    rows.set(task.id, () => play.since === undefined);
    const playFrame = shown.get(play);
    task.title = playFrame?.title ?? '';
    const hosts = [...play.hosts.values()];
    (task.subtasks ?? []).forEach((subtask, j) => {
      const host = hosts[j];
      if (host) rows.set(subtask.id, () => screen.isIdle(host));
      subtask.title = (host && playFrame?.hosts.get(host.host)?.join('\n')) ?? '';
    });
  });
}

/** Listr's tasks are fixed at its start. Plays that are added later, such as `undo`, are drawn as text. */
function unplannedLines(shown: ReadonlyMap<PlayState, PlayFrame>, planned: readonly PlayState[]): string[] {
  return [...shown].flatMap(([play, { title, hosts }]) =>
    planned.includes(play) ? [] : [title, ...[...hosts.values()].flat()],
  );
}

function rendererFor({ paint }: Screen, rows: Rows, beforeFrame: () => void) {
  return class extends DefaultRenderer {
    // Listr would check the process's own stdout; the reporter has already checked the stream that it draws on.
    static override nonTTY = true;

    #lastDraw = Number.NEGATIVE_INFINITY;
    #isSuspended = false;

    override render(): void {
      super.render();
      liveView.suspend = () => this.#suspend();
    }

    override end(): void {
      liveView.suspend = undefined;
      this.#isSuspended = false;
      super.end();
    }

    /** Listr has no public way to pause, and it intercepts all other output while it draws. */
    #suspend(): () => void {
      this.#isSuspended = true;
      this['logger'].process.clear();
      this['logger'].process.release();
      return () => {
        if (this.#isSuspended) this['logger'].process.hijack();
        this.#isSuspended = false;
      };
    }

    /** Limits the rate: fifty hosts that start together request fifty frames. The next spinner frame shows the rest. */
    override update(): void {
      const now = performance.now();
      if (this.#isSuspended || now - this.#lastDraw < MIN_FRAME_MS) return;
      beforeFrame();
      super.update();
      this.#lastDraw = performance.now();
    }

    protected override style(task: ListrRendererTask<typeof DefaultRenderer>, output?: boolean): string {
      const quiet = task.isStarted() && rows.get(task.id)?.();
      return quiet ? paint('dim', '·') : super.style(task, output);
    }
  };
}

function colours(paint: Paint) {
  const styles: Partial<Record<ListrDefaultRendererLogLevels, Style>> = {
    [ListrDefaultRendererLogLevels.PENDING]: 'cyan',
    [ListrDefaultRendererLogLevels.COMPLETED]: 'green',
    [ListrDefaultRendererLogLevels.FAILED]: 'red',
    [ListrDefaultRendererLogLevels.FAILED_WITH_FAILED_SUBTASKS]: 'red',
    [ListrDefaultRendererLogLevels.COMPLETED_WITH_FAILED_SUBTASKS]: 'red',
  };
  const levels = Object.values(ListrDefaultRendererLogLevels);
  return Object.fromEntries(
    levels.map((level) => [level, (text?: string) => paint(styles[level] ?? 'dim', text ?? '')]),
  );
}
