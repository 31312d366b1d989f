import type { Task } from '../../model/task.ts';
import { failed } from './failures.ts';

/** The files that the tasks of a run save on the controller. */
export class Downloads {
  readonly #sources = new Map<string, string>();

  /** @throws PlayError `failed` if the task would overwrite the copy of another file */
  reserve({ download, options }: Task, host: string): void {
    if (download === undefined) return;
    const source = `${options.on ?? host}:${download.path}`;
    const first = this.#sources.get(download.to) ?? source;
    this.#sources.set(download.to, first);
    if (first === source) return;
    throw failed(`${first} and ${source} would both be saved as ${download.to}`, {
      next: "put the host's name into the path, or give the task once: true",
    });
  }
}
