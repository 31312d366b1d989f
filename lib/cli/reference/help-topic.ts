import { existsSync } from 'node:fs';
import { inputError } from '../../util/errors.ts';
import { didYouMean } from '../../util/text/nearest.ts';
import { keyRemedy, moduleRemedy } from '../../validation/mistakes/ansible-names.ts';
import { COMMANDS } from '../commands.ts';
import type { Shipped } from '../shipped.ts';
import { rejectUnknownCommand } from '../unknown-command.ts';
import { describe } from './describe.ts';
import { type Section, search, termsOf } from './search.ts';
import { optionsNamed, type Topic, topics } from './topics.ts';
import { typeNamed } from './types.ts';

const MOST_LISTED = 5;
/** The commands that are also modules of Ansible. */
const MODULE_COMMANDS = ['copy', 'fetch'];
const PLAYBOOK = /(?<!\.config)\.(?:[cm]?[jt]s|ya?ml)$|^\.*\//;

/**
 * What `ts-play help WORDS` prints from the manual, and the command or playbook whose usage comes before that.
 * @throws PlayError `input` if the manual does not have the words
 */
export function helpOf(words: readonly string[], { playbooks = {} }: Pick<Shipped, 'playbooks'>) {
  const [first = ''] = words;
  if (PLAYBOOK.test(first)) return { text: '', usage: words };
  const query = words.join(' ').replace(/^(?:ansible|community)\.\w+\./, '');
  const isCommand = COMMANDS.some(({ name }) => name === first);
  const usage = isCommand ? words : `${query}.ts` in playbooks ? [`${query}.ts`] : undefined;
  const all = topics();
  const names = all.map(({ name }) => name);
  const type = optionOfType(query, all) ? [] : typeNamed(query, all);
  const exact = [...type, ...named(query, all)];
  const options = optionsNamed(query);
  const key = query.toLowerCase().replaceAll(' ', '_');
  const advice = moduleRemedy(key) ?? keyRemedy(key, exact.length > 0 ? [] : names);
  const sections = search(query);
  const isKnown = advice || usage || exact.length > 0 || options.length > 0;
  const unknown = isKnown ? [] : query.split(/[ _-]+/).filter((word) => word && !search(word)[0]);
  if (unknown.length > 0) {
    if (existsSync(`${first}.ts`)) return { text: '', usage: [`${first}.ts`] };
    rejectUnknownCommand([query]);
    const next =
      didYouMean(query, names) ?? (sections[0] ? '' : 'try another word; to list the commands: ts-play help');
    if (next) throw inputError(`there is no help for ${query}`, { why: 'the manual lacks that word', next });
  }
  const found = exact.length > 0 ? exact : named(advice?.topic ?? optionOfType(query, all) ?? '', all);
  const entries = [...options, ...found];
  const best = entries.length > 0 || usage?.length === 1 ? [] : sections.slice(0, 1);
  const others = sections.filter(({ page }) => ![...best, ...entries].some((each) => each.page === page));
  const listed = others.slice(0, MOST_LISTED).map(({ heading, page }) => `  ${page} (${heading})\n`);
  const parts = [
    advice && `For Ansible's ${query}, ${advice.text}\n`,
    unknown.length > 0 && `The manual does not have: ${unknown.join(', ')}\n`,
    ...entries.map((each) => describe({ ...each, heading: `${each.name} (${each.kind})` }, each.layout)),
    ...best.map((each) => describe(withMatchingRows(each, query), 'table')),
    listed.length > 0 && `More in the manual:\n${listed.join('')}`,
  ];
  // The task would be far below the options of a command with the module's name.
  const isUsageLast = isCommand && MODULE_COMMANDS.includes(query);
  return { text: parts.filter(Boolean).join('\n'), usage, isUsageLast };
}

/** The option that lists the keys of a type, such as `notify` for `Handler`. */
function optionOfType(type: string, all: readonly Topic[]): string | undefined {
  const hasKeys = ({ name, markdown }: Topic) => markdown.includes(`| \`${name}.`);
  return all.find((topic) => hasKeys(topic) && topic.markdown.includes(`| \`${topic.name}\` | \`${type} `))
    ?.name;
}

/** The entries with this name, or else with another form of it: `any_errors_fatal`, `Templates`. */
function named(query: string, all: readonly Topic[]): readonly Topic[] {
  const bare = (text: string) => text.toLowerCase().replaceAll(/[-_ ]|s$/g, '');
  const same = all.filter(({ name }) => name === query);
  return same.length > 0 ? same : all.filter(({ name }) => bare(name) === bare(query));
}

/** Shortens each table that has terms of the query to the rows with the most terms. */
function withMatchingRows(section: Section, query: string): Section {
  const countIn = (row: string) => termsOf(query).filter((term) => termsOf(row).includes(term)).length;
  const markdown = section.markdown.replaceAll(/^(?:\|.*\n)+/gm, (table) => {
    const [head, rule, ...rows] = table.trim().split('\n');
    const most = Math.max(...rows.map(countIn));
    return `${[head, rule, ...rows.filter((row) => countIn(row) === most)].join('\n')}\n`;
  });
  return { ...section, markdown };
}
