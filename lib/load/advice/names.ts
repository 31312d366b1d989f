// Advice for names and keys that don't exist or are missing.

import * as library from '../../index.ts';
import { OPTIONS } from '../../model/task-arguments.ts';
import { SHAPES } from '../../tasks/support/argument-shapes.ts';
import { AFTER_UPGRADE, adviceFor } from '../../util/shapes/check-options.ts';
import { OPTION_SHAPES } from '../../util/shapes/option-shapes.ts';
import { didYouMean } from '../../util/text/nearest.ts';
import { forKey, forModule } from '../../validation/mistakes/ansible-names.ts';
import { allowAdvice } from '../../validation/rules/strict.ts';
import { settingNames } from '../settings.ts';
import type { Complaint, Rule } from './advice.ts';

/** The keys of a task's arguments, by the name of its function. */
export function keysOfTask(call: string): readonly string[] | undefined {
  const names = [call, call.replace(/s$/, '')].map((name) => `${name}want`.toLowerCase());
  const shape = Object.entries(SHAPES).find(([type]) => names.includes(type.toLowerCase()))?.[1];
  return shape && Object.keys(shape.fields);
}

const suggestion = (said: string) => {
  const meant = /Did you mean (?:to write )?'([^']+)'/.exec(said)?.[1];
  return meant && `did you mean "${meant}"?`;
};
/** The properties of a type that the compiler has written out. */
const propertiesIn = (type: string) =>
  [...type.matchAll(/readonly (\w+)\??: (?:\{ readonly type|\w+[;<[ ])/g)].map(([, name = '']) => name);

const unknownExport: Rule = ({ said }) => {
  const name = /'"ts-play"' has no exported member (?:named )?'(\w+)'/.exec(said)?.[1];
  if (name === undefined) return undefined;
  if (/^[A-Z]/.test(name))
    return {
      what: `ts-play has no "${name}"`,
      next: `${suggestion(said) ?? 'see docs/reference/api.md;'} ${AFTER_UPGRADE}`,
    };
  const next =
    forModule(name) ??
    suggestion(said) ??
    `see the tasks in docs/reference/tasks.md; to run an Ansible module, write ansibleModule('${name}', { … }) from 'ts-play/ansible'; or write command({ run: sh\`…\`, creates })`;
  return { what: `ts-play has no "${name}"`, next };
};

const unknownModule: Rule = ({ said }) => {
  const name = /^Cannot find module '(ts-play\/[^']+)'/.exec(said)?.[1];
  const next = `see the entry points in docs/reference/api.md; ${AFTER_UPGRADE}`;
  return name !== undefined && { what: `there is no module "${name}"`, next };
};

const unknownRuleCode: Rule = ({ given, wanted }) =>
  wanted === 'AllowedCode' &&
  given.startsWith('"') && { what: `allow cannot have ${given}`, next: allowAdvice(given.slice(1, -1)) };

const unknownName: Rule = ({ said }) => {
  const name = /^Cannot find name '(\w+)'/.exec(said)?.[1];
  if (name === undefined) return undefined;
  const what = `"${name}" is not defined`;
  if (Object.hasOwn(library, name)) return { what, next: `write import { ${name} } from 'ts-play'` };
  if (name === 'inventory_hostname') return { what, next: 'write tasks: (host) => [ … host.name … ]' };
  if (name === 'vars' || name === 'facts' || name === 'query')
    return { what, next: `write tasks: ({ ${name} }) => [ … ]` };
  const variable = name.startsWith('ansible_') ? 'facts.os.id' : `vars.${name}`;
  const next = `declare or import it; for a value of the host, write tasks: ({ ${variable.split('.')[0]} }) => [ … ${variable} … ]`;
  return { what, next: forModule(name) ?? suggestion(said) ?? next };
};

const unknownKey: Rule = (complaint) => {
  const [, key, type = ''] =
    /known properties, (?:and|but) '"?([^']+?)"?' does not exist in type '(.*)'/.exec(complaint.said) ?? [];
  if (key === undefined) return undefined;
  const { call, said } = complaint;
  if (/\bSecret\b/.test(type) && !type.includes('{'))
    return {
      what: 'an object is used where a string is expected',
      next: 'write JSON.stringify(value, null, 2), or use a template',
    };
  if (/\b(?:TaskList|OptionalTasks)\b/.test(type) && !/^(?:Omit<)?Play/.test(type) && !type.includes('{'))
    return {
      what: 'a task must be a function call, not an object',
      next: "write packages({ names: ['nginx'] }, { title: '…' })",
    };
  if (type === 'VarsSchema' && call !== 'defineRole')
    return {
      what: 'vars of a play is a schema, not values',
      next: `write const ${key} = …, or set ${key} in the inventory`,
    };
  if (/^StandardSchema<.*\bVarsSchema\b/.test(type))
    return { what: 'vars of a role is a schema, not values', next: `write defaults: { ${key}: … }` };
  if (call === 'defineConfig')
    return { what: `unknown setting "${key}"`, next: adviceFor(key, settingNames, 'settings') };
  const [subject, known] = ownerOf(complaint, type);
  const isOption = subject.startsWith('task ') && OPTIONS.has(key);
  const next = isOption
    ? `move it to the second argument: ${call}({ … }, { ${key}: … })`
    : known
      ? (forKey(key, known) ??
        (subject.startsWith('task ')
          ? forKey(key, [...OPTIONS.keys()])?.replace('in its place', 'in the second argument')
          : undefined) ??
        `correct or remove it; the keys are: ${known.join(', ')}; ${AFTER_UPGRADE}`)
      : (suggestion(said) ??
        (type.startsWith('RoleInput') ? forKey(key, []) : didYouMean(key, propertiesIn(type))) ??
        'remove it, or correct its name');
  return { what: `unknown key "${key}" in ${subject}`, next };
};

function ownerOf({ call, isLater }: Complaint, type: string): readonly [string, (readonly string[])?] {
  if (/^(?:Written)?TaskOptions$/.test(type)) return [`the options of task ${call}`, [...OPTIONS.keys()]];
  if (/^(?:Omit<|Written)?Play\b/.test(type))
    return ['a play', Object.keys(OPTION_SHAPES.Play.fields).filter((key) => key !== 'branches')];
  if (/^(?:GivenVars|ObjectOf)</.test(type)) return [`the variables of ${call}`];
  const keys = isLater ? undefined : keysOfTask(call);
  return keys ? [`task ${call}`, keys] : [call ? `an argument of ${call}` : 'an object'];
}

const unknownProperty: Rule = ({ said, owner: object }) => {
  const [, name, type = ''] =
    /^Property '(\w+)' does not exist on type '(.*?)'\.(?: Did|$)/m.exec(said) ?? [];
  if (name === undefined) return undefined;
  const of = (owner: string, next: string) => ({
    what: `${owner} has no "${name}"`,
    next: suggestion(said) ?? next,
  });
  if (type === 'Task') return of('a task', `write ...withResult(task, (result) => [ … ]) to use its result`);
  if (type === 'ScriptResult') return of('a result', 'write code, stdout, stderr, changed or failed');
  if (type === 'Reply') return of('a reply', 'write code, stdout or stderr');
  if (type.endsWith('Facts'))
    return of('facts', 'write one such as facts.os.id; debug(facts) shows them all');
  if (/^(?:Omit<)?(?:Role|Task|Play)Host\b/.test(type))
    return of('a host', `write vars.${name} for a variable; a host also has name, address and groups`);
  if (type.startsWith('Promise<'))
    return of('a promise', 'write await before it, and async before its function');
  if (type.includes('TsPlayVars') || (object === 'vars' && type.includes('} & Omit<'))) {
    // An optional variable has no default, so a similar name does not prove a typo.
    const similar = /"\w+"/.exec(suggestion(said) ?? didYouMean(name, propertiesIn(type)) ?? '')?.[0];
    const otherwise = similar ? `, or use the declared variable ${similar}` : '';
    return {
      what: `vars has no "${name}"`,
      next: `if the inventory sets it, run ts-play types -i INVENTORY; if another role does, add its file to this role's defaults; else add it to the role's schema${otherwise}`,
    };
  }
  if (object === 'vars' && name.startsWith('ansible_'))
    return of('vars', 'for a fact, write tasks: ({ facts }) => [ … facts.os.id … ]');
  if (object === 'vars')
    return of('vars', didYouMean(name, propertiesIn(type)) ?? "add it to the role's variables");
  return undefined;
};

const missingKey: Rule = ({ said, call, code }) => {
  const name = /Property '(\w+)' is missing in type/.exec(said)?.[1];
  if (call === 'file' && name === 'state')
    return {
      what: 'file needs content or source',
      next: 'add one; for a directory write directory({ path }), for a mode permissions({ path, mode })',
    };
  if (
    call === 'file' &&
    /property '(?:source|content)' are incompatible/.test(said) &&
    /\bsource\b/.test(code) &&
    /\bcontent\b/.test(code)
  )
    return { what: 'file takes either content or source', next: 'remove one of them' };
  if (call === 'command' && name === 'failedWhen')
    return {
      what: 'command needs a guard that tells when it is done',
      next: "add creates: '/path', removes: '/path' or unless: sh`…`; to run it every time, write action({ title, run })",
    };
  if (name === undefined) return undefined;
  if (code.startsWith('['))
    return { what: `${call} takes an object, not a list`, next: `write ${call}({ ${name}: [ … ] })` };
  const owner = /type '(?:Written)?Play\b/.test(said)
    ? 'a play'
    : /'Task'|TaskList|OptionalTasks/.test(said)
      ? ''
      : call;
  return owner !== '' && { what: `${owner} needs "${name}"`, next: `add ${name}: …` };
};

export const NAME_RULES: readonly Rule[] = [
  unknownExport,
  unknownModule,
  unknownRuleCode,
  unknownName,
  unknownKey,
  unknownProperty,
  missingKey,
];
