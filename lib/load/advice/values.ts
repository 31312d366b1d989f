// Advice for values of the wrong type.
import { didYouMean } from '../../util/text/nearest.ts';
import type { Advice, Complaint, Rule } from './advice.ts';
import { keysOfTask } from './names.ts';

const CONDITION =
  'write a condition that is true or false: name !== undefined && task, or Boolean(name) && task';

/** The compiler points at `tasks:` for a wrong item in the list that a function returns. */
const notTask: Rule = ({ said, given, wanted, code, placeOf }) => {
  if (
    !/^(?:(?:(?:""|0|false) \| )+Task \| TaskList|TaskList|Promise<TaskList> \| TaskList|(?:Promise<OptionalTasks> \| )?OptionalTasks(?: \| Promise<OptionalTasks>)?|TasksOf<.*|(?:readonly )?Task(?:\[\])?|TaskFunction<.*)$/.test(
      wanted,
    )
  )
    return undefined;
  const at = (pattern: RegExp) => {
    const found = pattern.exec(code);
    return found ? placeOf(found.index) : undefined;
  };
  if (given === 'void')
    return /\.forEach\(/.test(code)
      ? { what: 'forEach returns no tasks', next: 'write map instead', where: at(/forEach\(/) }
      : { what: 'the function returns no tasks', next: 'write => [ … ] without braces, or return [ … ]' };
  if (given === 'Task')
    return { what: 'expected a list of tasks, but found a single task', next: 'put it in brackets: [task]' };
  if (given === 'Handler')
    return {
      what: 'a handler is not a task',
      next: "notify it in a task's second argument: { notify: restart('nginx') }",
    };
  if (given === 'Script' || (given === 'string' && !code.includes('&&')))
    return { what: 'a script is not a task', next: 'write action({ title, run: sh`…` })' };
  if (/^Promise</.test(given))
    return {
      what: 'a promise is not a task',
      next: 'write await before it, or await Promise.all(…) for a list',
    };
  if (!/^(?:undefined|null|""|0|true|string|number)$/.test(given))
    return /=>/.test(given) && !said.includes('\n') && { what: 'a function is not a task', next: 'call it' };
  const otherwise = at(/(?<=:\s*)(?:undefined|null)\s*[,\]]|(?<=:\s*)(?:undefined|null)\s*$/);
  if (otherwise)
    return {
      what: `${given} is not a task`,
      next: 'write false for no task, or condition && task',
      where: otherwise,
    };
  const where = at(/(?<=(?:^|[[,]|=>)\s*)[\w$.?]+\s*&&/);
  return {
    what: `a list of tasks may contain ${given} here`,
    next: /\bvars\.[\w.]+\s*&&/.test(code)
      ? `${CONDITION}; to give inventory variables their types, run ts-play types`
      : CONDITION,
    where,
  };
};

const notScript: Rule = ({ wanted, given, key, call, code }) => {
  if (wanted === 'TemplateStringsArray')
    return { what: `${call} takes no parentheses`, next: `write ${call}\`…\`` };
  const isKey = /^\w+\s*(?::|$)/.test(code);
  if (/^Script\b/.test(wanted) && given === 'string')
    return {
      what: `${isKey ? key : 'this'} must be a script, not a string`,
      next: `write ${isKey ? `${key}: ` : ''}sh\`…\`; it quotes every \${value}`,
    };
  if (wanted !== 'Interpolated') return undefined;
  return {
    what: 'a value in sh must be a string, a number or a list of them',
    next: given === 'undefined' ? 'write a default after it: ?? …' : 'write String(…) around it',
  };
};

const notObject: Rule = ({ wanted, call, said }) => {
  if (call === 'fail' && wanted === 'string')
    return { what: 'fail takes a string', next: "write fail('the reason')" };
  const first = keysOfTask(call)?.find((key) => /^(?:run|names?|path)$/.test(key));
  if (!/^Argument of type '(?:string|Script)'/.test(said) || first === undefined) return undefined;
  return {
    what: `${call} takes an object`,
    next: `write ${call}({ ${first}: ${first === 'run' ? 'sh`…`, creates' : '…'} })`,
  };
};

const wrongWord: Rule = ({ given, wanted, key, call }) => {
  const word = /^"(.*)"$/.exec(given)?.[1];
  const known = [...wanted.matchAll(/"([^"]*)"/g)].map(([, each = '']) => each);
  if (known.length === 0 || /[{<]/.test(wanted)) return undefined;
  const words = known.map((each) => `'${each}'`).join(', ');
  if (word === undefined)
    return (
      given === 'string' && {
        what: `${key} takes one of a fixed set of values, not an arbitrary string`,
        next: `give a variable the schema { enum: [${words}] }; write "as const" after a constant`,
      }
    );
  const tasks: Readonly<Record<string, string>> = {
    directory: 'directory({ path })',
    link: 'link({ path, to })',
    touch: 'touch({ path })',
    file: 'permissions({ path, mode })',
  };
  const task = call === 'file' && Object.hasOwn(tasks, word) ? `write ${tasks[word]}` : undefined;
  return {
    what: `${key} can't be '${word}'${call && ` in ${call}`}`,
    next: task ?? didYouMean(word, known) ?? `write one of: ${words}`,
  };
};

const byKey: Rule = ({ key, given, wanted, said, text }) => {
  const rows: readonly (readonly [boolean, string, string])[] = [
    [
      /^(?:readonly )?Handler\b|\bTaskHandler\b/.test(wanted),
      'notify takes a handler',
      "write notify: restart('nginx'), reload('nginx') or { name, script: sh`…` }",
    ],
    [
      /^Role</.test(given) || /^Type 'Role<.* is missing/.test(said),
      `the role ${key} is not called`,
      `write ${key}(), with its variables in the parentheses`,
    ],
    [
      wanted === 'RoleUse',
      'a role must be a function call, not a name',
      'import the role, and write roles: [web()]',
    ],
    [
      /^(?:StepBody<|WrittenStep<|Promise<Returned<|Returned<)/.test(wanted),
      'a step must return a function of the host',
      'write tasks: ({ vars }) => [ … ] in place of steps, or steps: [() => ({ vars }) => [ … ]]',
    ],
    [
      key === 'mode' && given === 'number',
      'mode must be a string',
      `write mode: '${(/\d+$/.exec(text)?.[0] ?? '644').padStart(4, '0')}'`,
    ],
    [key === 'hosts' && /\[/.test(given), 'hosts must be one pattern', "write hosts: 'web:db'"],
    [
      wanted === 'string | true',
      'the function must return true or a reason',
      "write condition || 'the reason'",
    ],
    [
      /^(?:changed|failed)When$/.test(key),
      `${key} must be false or a function`,
      `write ${key}: ({ code, stdout }) => code === 2`,
    ],
    [
      key === 'source' && wanted.includes('readonly url:'),
      'source must say where the file is',
      "write source: { url: '…' }, { path: '…' } or { onHost: '…' }",
    ],
    [/^Retry\b/.test(wanted), 'retry must be an object', 'write retry: { attempts: 3, delay: 5 }'],
  ];
  const [, what, next] = rows.find(([holds]) => holds) ?? [];
  return what !== undefined && next !== undefined && { what, next };
};

/** The compiler's sentence is short enough for these. */
function byType({ given, wanted, key, said, code }: Complaint): Advice | undefined {
  const name = /^\w+\s*(?::|$)/.test(code) ? key : 'this value';
  if (/^(?:Argument of t|T)ype 'Value\b/.test(said))
    return {
      what: `${name} gets a variable that may have any type`,
      next: 'write String(…) or Number(…) around it, or give the variable a default in a role',
    };
  if (given.startsWith('Promise<'))
    return { what: `${name} gets a promise`, next: 'write await before it, and async before its function' };
  if (given === 'undefined')
    return { what: `${name} may be undefined`, next: 'write a default after it: ?? …' };
  if (/^(?:string|number)$/.test(given) && /^(?:readonly )?\w+\[\]/.test(wanted))
    return { what: `${name} must be a list`, next: 'put it in brackets: [ … ]' };
  if (!/^(?:string|number|boolean)$/.test(given)) return undefined;
  if (/^boolean\b/.test(wanted))
    return { what: `${name} must be true or false`, next: 'write true or false, without quotes' };
  if (/^number\b/.test(wanted))
    return { what: `${name} must be a number`, next: 'write it without quotes, or with Number(…)' };
  return /^string\b/.test(wanted) ? { next: 'put it in quotes, or write String(…)' } : undefined;
}

export const VALUE_RULES: readonly Rule[] = [notTask, notScript, notObject, wrongWord, byKey, byType];
