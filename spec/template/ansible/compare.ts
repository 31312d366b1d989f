import { dirname } from 'node:path';
import type { Vars } from '../../../lib/inventory/inventory.ts';
import { parseInventory } from '../../../lib/inventory/load.ts';
import { parseExtraVars } from '../../../lib/inventory/vars/extra-vars.ts';
import { renderTemplate } from '../../../lib/inventory/vars/template-file.ts';
import { overlay } from '../../../lib/inventory/vars/templates.ts';
import { namedHost } from '../../../lib/run/prepare/hosts-of.ts';
import { messageOf } from '../../../lib/util/errors.ts';
import { reveal } from '../../../lib/util/secrets/secret.ts';

/** A line of render.py. */
type Answer = { readonly source: string } & (
  | { readonly error: string }
  | { readonly files: readonly string[]; readonly given: Vars; readonly text: string }
);

/** The templates by their result, each with its first difference or its error. */
type Results = Record<'same' | 'different' | 'refused' | 'failedInAnsible', string[]>;

/** Renders the templates of render.py's output again, from the same files. */
export async function compare(output: string): Promise<Results> {
  const results: Results = { same: [], different: [], refused: [], failedInAnsible: [] };
  const inventory = parseInventory('all: { hosts: { web1: {} } }', 'hosts.yml');
  const host = { host: namedHost('web1', inventory), inventory };
  const roles = new Map<string, Vars>();
  for (const line of output.split('\n').filter(Boolean)) {
    const answer: Answer = JSON.parse(line);
    const { source } = answer;
    if ('error' in answer) {
      results.failedInAnsible.push(`${source}: ${answer.error}`);
      continue;
    }
    try {
      const files = answer.files.map((file) => `@${file}`);
      const vars = roles.get(files.join()) ?? (await parseExtraVars(files, '/')).vars;
      roles.set(files.join(), vars);
      const use = { source, folder: dirname(source), trimBlocks: true, lstripBlocks: false };
      const text = reveal(renderTemplate(use, overlay(vars, answer.given), host));
      if (text === answer.text) results.same.push(source);
      else results.different.push(`${source}: ${difference(answer.text, text)}`);
    } catch (error) {
      results.refused.push(`${source}: ${messageOf(error)}`);
    }
  }
  return results;
}

function difference(theirs: string, ours: string): string {
  let at = 0;
  while (theirs[at] === ours[at]) at += 1;
  const near = (text: string) => JSON.stringify(text.slice(Math.max(0, at - 30), at + 40));
  return `Ansible ${near(theirs)}, ts-play ${near(ours)}`;
}
