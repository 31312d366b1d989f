import { applyChange, predictChange } from '../change.ts';
import { failed } from '../failures.ts';
import type { HostStep, Runner } from '../step.ts';
import type { Entry } from '../task-list.ts';

/** A copy from the host to the controller. It is not probed again: it checks itself, and its source may have grown since. */
export const download: Runner<'download'> = {
  predict(entry, step) {
    reserve(entry, step);
    return predictChange(entry, step);
  },
  apply(entry, step) {
    reserve(entry, step);
    const { path, to } = entry.kind.download;
    return applyChange(entry, step, () => step.shell(entry.task.options.on).download(path, to));
  },
};

/** @throws PlayError `failed` if the task would overwrite the copy of another file */
function reserve({ task, kind }: Entry<'download'>, { host, shared }: HostStep): void {
  const { path, to } = kind.download;
  const source = `${task.options.on ?? host}:${path}`;
  const first = shared.downloads.getOrInsert(to, source);
  if (first === source) return;
  throw failed(`${first} and ${source} would both be saved as ${to}`, {
    next: "put the host's name into the path, or give the task once: true",
  });
}
