import { inputError } from '../util/errors.ts';
import { LIMITS } from '../util/limits.ts';
import { playbookEvaluation } from '../util/playbook-evaluation.ts';
import { isSecretRefusal } from '../util/secrets/deferred-secret.ts';
import { TAINT } from '../util/secrets/template-diff.ts';
import { counted, joinTexts } from './budget.ts';
import type { Arguments } from './operations.ts';
import { asNamespace, dict } from './python/mutable.ts';
import type { Scope } from './scope.ts';
import { taint, trackMutation } from './taint.ts';
import { unsupported } from './unsupported.ts';
import { entriesOf, isTrue, itemsOf, kindOf, mapOf, numberOf, text, Undefined } from './values.ts';

const functions: Readonly<Record<string, (args: Arguments, scope: Scope) => unknown>> = {
  range: (args) => range(args.positional.map(numberOf)),
  dict,
  lookup: (args, scope) => joined(lookup(args, scope), args),
  query: lookup,
  q: lookup,
  namespace: (args) => asNamespace(dict(args)),
  joiner({ positional: [separator = ', '], named }) {
    let calls = 0;
    return () => (calls++ === 0 ? '' : (named.get('sep') ?? separator));
  },
  cycler({ positional: items }) {
    let at = 0;
    const reset = () => {
      at = 0;
      return null;
    };
    return {
      get current() {
        return items[at % items.length];
      },
      next() {
        trackMutation();
        return items[at++ % items.length];
      },
      reset,
    };
  },
};

/** Calls a function of Jinja or Ansible, such as `range`. @throws PlayError `input` for an unknown name */
export function callFunction(name: string, args: Arguments, scope: Scope): unknown {
  const code = Object.hasOwn(functions, name) ? functions[name] : undefined;
  if (code === undefined) throw unsupported('template function', name, Object.keys(functions));
  return code(args, scope);
}

function range(bounds: readonly number[]): readonly number[] {
  const [start = 0, end = 0, step = 1] = bounds.length === 1 ? [0, ...bounds] : bounds;
  if (step === 0) throw inputError('the step of "range" is 0');
  const length = Math.max(0, Math.ceil((end - start) / step));
  if (length <= LIMITS.templateItems) return Array.from({ length }, (_, i) => start + i * step);
  throw inputError(`"range" has more than ${LIMITS.templateItems} items`);
}

/** With `errors='ignore'`, a file that can't be read gives no values. */
function lookup(args: Arguments, scope: Scope): readonly unknown[] {
  const isIgnored = args.named.get('errors') === 'ignore' && /\bfile$/.test(text(args.positional[0]));
  try {
    return found(args, scope);
  } catch (thrown) {
    if (isIgnored && !isSecretRefusal(thrown)) return [];
    throw thrown;
  }
}

/** The values that a lookup finds, one for each term. */
function found({ positional: [kind, ...terms], named }: Arguments, scope: Scope): readonly unknown[] {
  const plugin = text(kind).replace(/^ansible\.builtin\./, '');
  const words = terms.flatMap((term) => (Array.isArray(term) ? itemsOf(term) : [term])).map(text);
  if (plugin === 'env' || plugin === 'file') taint(TAINT.value);
  if (plugin === 'env') {
    for (const word of words) playbookEvaluation.lookUp(word);
    return words.map((word) => process.env[word] ?? named.get('default') ?? '');
  }
  if (plugin === 'file') {
    return words.map((word) => {
      const content = counted(scope.file(word));
      const started = isTrue(named.get('lstrip') ?? false) ? content.trimStart() : content;
      return isTrue(named.get('rstrip') ?? true) ? started.trimEnd() : started;
    });
  }
  const { rendered } = scope;
  if (plugin === 'template' && rendered !== undefined) {
    const unknown = [...named.keys()].find(
      (name) => !['template_vars', 'convert_data', 'wantlist'].includes(name),
    );
    if (unknown !== undefined) throw inputError(`the lookup "template" has no argument "${unknown}"`);
    const vars = new Map(entriesOf(mapOf(named.get('template_vars') ?? {})));
    return words.map((word) => rendered(word, vars));
  }
  if (plugin === 'vars') {
    return words.map((word) => {
      const value = scope.read(word);
      const otherwise = value === undefined || value instanceof Undefined ? named.get('default') : value;
      if (otherwise === undefined) {
        throw inputError(`"${word}" is not defined`, {
          next:
            scope.advice(word) ?? `define it, or give it a default: lookup('vars', '${word}', default='')`,
        });
      }
      return otherwise;
    });
  }
  throw unsupported('lookup', plugin, ['env', 'file', 'template', 'vars']);
}

/** As in Ansible, several texts become one with commas; other values stay a list. */
function joined(values: readonly unknown[], { named }: Arguments): unknown {
  if (isTrue(named.get('wantlist') ?? false)) return values;
  if (values.length === 0 && named.has('errors')) return null;
  if (values.length === 1) return values[0];
  return values.every((value) => kindOf(value) === 'a string') ? joinTexts(values.map(text), ',') : values;
}
