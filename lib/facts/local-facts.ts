import { LazyMap } from '../template/values.ts';
import { inputError } from '../util/errors.ts';

/**
 * `ansible_local`: the files of /etc/ansible/facts.d, in JSON or INI.
 * @param lines `BASE64 NAME.fact`; a program has `-` for its content
 */
export function localFacts(lines: readonly string[]): LazyMap {
  const files = new Map(lines.map((line) => [line.replace(/^\S* |\.fact$/g, ''), line.replace(/ .*/, '')]));
  return new LazyMap(
    () => [...files.keys()],
    (name) => {
      const content = files.get(name);
      if (content === undefined) return undefined;
      const value = content === '-' ? undefined : parsed(Buffer.from(content, 'base64').toString());
      if (value !== undefined) return value;
      throw inputError(`the local fact "${name}" is not a readable file with JSON or INI`, {
        why: 'ts-play does not run executable facts in /etc/ansible/facts.d',
        next: 'read it with defineFact in a step of a role',
      });
    },
  );
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return fromIni(text);
  }
}

function fromIni(text: string): unknown {
  const sections: [string, [string, string][]][] = [];
  for (const line of text.split('\n').filter((each) => !/^\s*(?:[#;]|$)/.test(each))) {
    const [, section, key, value = ''] = /^(?:\[(.+)\]|(.+?)\s*[=:]\s*(.*))$/.exec(line.trim()) ?? [];
    const last = sections.at(-1);
    if (section !== undefined) sections.push([section, []]);
    else if (key === undefined || last === undefined) return undefined;
    else last[1].push([key.toLowerCase(), value]);
  }
  return Object.fromEntries(sections.map(([name, pairs]) => [name, Object.fromEntries(pairs)]));
}
