import { defineFact, defineTask, sh, type Task, type TaskOptions } from '../../../lib/index.ts';

/** A task whose state is no resource of the kind `file`. */
export function counter(path: string, value: string, options: TaskOptions = {}): Task {
  return defineTask<object, string>({
    name: 'counter',
    title: () => 'counter',
    fact: () => defineFact({ name: 'counter', script: sh`cat ${path}`, parse: ({ stdout }) => stdout }),
    diff: (now) => (now === value ? [] : [{ what: 'value' }]),
    apply: () => sh`echo ${value} >${path}`,
    undo: () => ({ values: [{ name: 'the counter', read: sh`cat ${path}`, restore: sh`cat >${path}` }] }),
  })({}, options);
}
