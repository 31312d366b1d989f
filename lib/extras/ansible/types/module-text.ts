import type { Module, Option, Options } from '../catalog/module.ts';

const TEXT = 'string | Secret';
const ARGUMENTS: Readonly<Record<string, string>> = {
  str: TEXT,
  path: TEXT,
  bool: 'boolean',
  int: 'number',
  float: 'number',
  bytes: 'string | number',
  bits: 'string | number',
};
const RESULTS: Readonly<Record<string, string>> = {
  str: 'string',
  path: 'string',
  bool: 'boolean',
  int: 'number',
  float: 'number',
};
const ANY_OBJECT = 'Readonly<Record<string, unknown>>';
const CHECK_MODES = {
  full: 'It supports check mode.',
  partial: 'It supports check mode in part.',
  none: 'It has no check mode.',
  unknown: '',
};

/** The member of `AnsibleModules` for a module under this name. */
export function moduleText(name: string, module: Module): string {
  const { summary, options, returns, checkMode, deprecation } = module;
  const about = [summary, CHECK_MODES[checkMode], deprecation !== undefined && `@deprecated ${deprecation}`];
  const result = Object.keys(returns).length === 0 ? ANY_OBJECT : resultObject(returns);
  const args = options === undefined ? ANY_OBJECT : argumentsObject(options);
  return `${comment(about)}${JSON.stringify(name)}: ${braced([`args: ${args};`, `result: ${result};`])};`;
}

/** A required option with aliases is optional under each name, and one of the names is required. */
function argumentsObject(options: Options): string {
  const entries = Object.entries(options);
  if (entries.length === 0) return 'Readonly<Record<string, never>>';
  const members = entries.flatMap(([name, option]) => {
    const { description, required, aliases = [] } = option;
    const type = argumentType(option);
    const usual = option.default !== undefined && `Default: \`${JSON.stringify(option.default)}\``;
    const others = aliases.filter((alias) => !Object.hasOwn(options, alias));
    return [
      member(name, type, required === true && others.length === 0, [description, usual]),
      ...others.map((alias) => member(alias, type, false, [`The same as \`${name}\`.`])),
    ];
  });
  const alternatives = entries.flatMap(([name, { required, aliases = [] }]) => {
    // The compiler names the last one if all are missing.
    const each = [...aliases, name].map((key) => `{ readonly ${keyText(key)}: NonNullable<unknown> }`);
    return required && aliases.length > 0 ? `(${each.join(' | ')})` : [];
  });
  return [braced(members), ...alternatives].join(' & ');
}

function argumentType(option: Option): string {
  const { type, choices, options, elements = options === undefined ? 'raw' : 'dict' } = option;
  if (type === 'list') {
    const item = argumentType({ ...option, type: elements === 'list' ? 'raw' : elements });
    if (item === 'unknown') return `readonly unknown[] | ${TEXT}`;
    // Ansible takes one text or number for a list of one.
    return `readonly (${item})[]${options !== undefined || item === ANY_OBJECT ? '' : ` | ${item}`}`;
  }
  if (options !== undefined && type === 'dict') return argumentsObject(options);
  if (choices !== undefined && type !== 'bool') return choicesType(type, choices);
  return type === 'dict' ? ANY_OBJECT : (ARGUMENTS[type] ?? 'unknown');
}

/** YAML makes numbers and booleans of choices that are text to the module. */
function choicesType(type: string, choices: readonly unknown[]): string {
  const spellings = choices.flatMap((each) => {
    if (typeof each === 'boolean') return [each, each ? 'yes' : 'no'];
    return typeof each === 'number' && type === 'str' ? [each, String(each)] : [each];
  });
  return [...new Set(spellings.map((each) => JSON.stringify(each)))].join(' | ');
}

function resultObject(fields: Options): string {
  return braced(
    Object.entries(fields).map(([name, field]) => {
      const { description, returned = '' } = field;
      const isCertain = /^(?:always|(?:on )?success)\.?$/i.test(returned);
      return member(name, resultType(field), isCertain, [description, returned && `Returned: ${returned}`]);
    }),
  );
}

function resultType(field: Option): string {
  const { type, elements = 'raw', options } = field;
  if (type === 'list')
    return `readonly (${resultType({ ...field, type: elements === 'list' ? 'raw' : elements })})[]`;
  // The documentation of a complex value does not say whether its fields are in it, in its items or under other keys.
  if (options !== undefined) return `${resultObject(options)}${type === 'complex' ? ` & ${ANY_OBJECT}` : ''}`;
  return type === 'dict' ? ANY_OBJECT : (RESULTS[type] ?? 'unknown');
}

function member(name: string, type: string, isRequired: boolean, about: readonly (string | false)[]): string {
  return `${comment(about)}readonly ${keyText(name)}${isRequired ? `: ${type}` : `?: ${type} | undefined`};`;
}

function keyText(name: string): string {
  return /^[a-z_]\w*$/i.test(name) ? name : JSON.stringify(name);
}

function braced(members: readonly string[]): string {
  return `{\n${members.join('\n').replaceAll(/^/gm, '  ')}\n}`;
}

function comment(paragraphs: readonly (string | false)[]): string {
  const lines = markdown(paragraphs.filter(Boolean).join('\n'))
    .replaceAll('*/', '*\\/')
    .split(/[\n\r\u2028\u2029]+/)
    .filter((line) => line.trim() !== '');
  if (lines.length <= 1) return lines.map((line) => `/** ${line} */\n`).join('');
  return `/**\n${lines.map((line) => ` * ${line}\n`).join('')} */\n`;
}

/** Ansible's markup, such as `C(text)`, as editors show it. */
function markdown(text: string): string {
  return text.replaceAll(/\b(RV|[BCEILMOPRUV])\(((?:\\.|[^)\\])*)\)/g, (_, kind: string, inner: string) => {
    const plain = inner.replaceAll(/\\([()\\])/g, '$1');
    if (kind === 'U') return plain;
    if (kind === 'B') return `**${plain}**`;
    if (kind === 'L') return plain.replace(/^(.*), *(.*)$/, '[$1]($2)');
    return kind === 'R' ? plain.replace(/,[^,]*$/, '') : `\`${plain}\``;
  });
}
