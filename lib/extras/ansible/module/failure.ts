import type { Called } from '../../../model/call.ts';
import { isMap } from '../../../util/is-map.ts';
import type { Answer } from './result.ts';

/** Lines that an error shows of each text. */
const LINES = 15;
const OTHER_PYTHON = 'set ansible_python_interpreter to another Python';

type Failure = NonNullable<Called<never>['failure']>;

/** The error of a module that has failed, or could not start. */
export function failureOf({ problem, result, code, stdout, stderr, python }: Answer): Failure {
  if (problem === 'python') {
    return {
      what: python === undefined ? 'the host has no Python 3' : `the host has no ${python}`,
      why: "Ansible's modules are Python programs",
      next:
        python === undefined
          ? "install it in an earlier task: packages({ names: ['python3'] }), or set ansible_python_interpreter"
          : "install it in an earlier task, or correct the task's option python, ansible_python_interpreter, or interpreter_python in ansible.cfg",
    };
  }
  if (problem === 'cache') {
    return {
      what: "the host can't store the Ansible module files",
      why: stderr ?? '',
      next: 'free disk space in /var/cache, ~/.cache or /var/tmp, or make one of them writable',
    };
  }
  const [first = '', ...rest] = messageOf(result?.['msg']).trim().split('\n');
  const texts = [
    rest.join('\n'),
    result?.['stderr'] || result?.['stdout'],
    traceOf(result?.['exception']),
    stdout,
    stderr,
  ];
  const why = texts
    .flatMap((text) => (typeof text === 'string' && text.trim() ? text.trim().split('\n').slice(-LINES) : []))
    .join('\n');
  const reason = first || (result?.['rc'] ? `its command ended with exit code ${result['rc']}` : '');
  const what = result
    ? `the module failed${reason && `: ${reason}`}`
    : `the module ended with exit code ${code} and no result`;
  return { what, why: why || `it ran with ${python}`, next: adviceFor(`${first}\n${why}`, python) };
}

function adviceFor(text: string, python: string | undefined): string | undefined {
  if (/requires a minimum of Python|^SyntaxError/m.test(text))
    return `${python} may be too old for this Ansible: install a newer one, and ${OTHER_PYTHON}`;
  if (
    /Failed to import the required Python library|^ModuleNotFoundError: No module named '(?!ansible)/m.test(
      text,
    )
  )
    return `install the library for ${python} in an earlier task, or ${OTHER_PYTHON}`;
  return undefined;
}

/** The text of a message, a warning or a deprecation. Since ansible-core 2.19, these can be objects with an event. */
export function messageOf(value: unknown): string {
  if (typeof value === 'string' || value === undefined || value === null) return value ?? '';
  const inner = isMap(value) ? (value['event'] ?? value['msg']) : undefined;
  return inner === undefined ? JSON.stringify(value) : messageOf(inner);
}

function traceOf(exception: unknown): unknown {
  return isMap(exception) && isMap(exception['event'])
    ? exception['event']['formatted_traceback']
    : exception;
}
