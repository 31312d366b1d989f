import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseInventory } from '../../lib/inventory/load.ts';
import { selectHosts } from '../../lib/inventory/patterns/patterns.ts';
import { supported } from '../../lib/template/evaluate.ts';
import { packageRoot } from '../../lib/util/package.ts';
import { manual } from '../support/manual.ts';

/** The inventory of a page, and the rows of its tables whose first two cells match. */
function page(text: string, row: RegExp) {
  const [, inventory = ''] = /^```yaml\n([\s\S]*?)^```/m.exec(text) ?? [];
  const rows = text.split('\n').flatMap((line) => {
    const [, input, result] = row.exec(line) ?? [];
    return input === undefined || result === undefined
      ? []
      : [{ input: input.replaceAll('\\|', '|'), result }];
  });
  return { inventory, rows };
}

describe('the page about patterns', () => {
  const { inventory, rows } = page(
    manual('guide/inventory.md', 'Host patterns'),
    /^\| `([^`]+)` \| ([\w:. ]+) \| [^|]*\|$/,
  );

  it('has the hosts that each pattern selects', () => {
    const hosts = parseInventory(inventory, 'hosts.yml');
    assert.ok(rows.length >= 16);
    for (const { input, result } of rows) assert.equal(selectHosts(input, hosts).join(' '), result, input);
  });
});

describe('the page about templates', () => {
  it('lists all filters and tests', () => {
    const text = readFileSync(join(packageRoot, 'docs', 'reference/jinja.md'), 'utf8');
    const listed = (what: string) =>
      [...(new RegExp(`^\\| ${what} \\| (.*)$`, 'm').exec(text)?.[1] ?? '').matchAll(/`(\w+)`/g)].map(
        ([, name = '']) => name,
      );
    assert.deepEqual(listed('filters'), supported.filters);
    const comparisons = /^(?:==|!=|[<>]=?|eq|equalto|ne|lt|le|gt|ge|lessthan|greaterthan)$/;
    const aliases = ['true', 'false', 'version_compare'];
    const others = supported.tests.filter((name) => !comparisons.test(name) && !aliases.includes(name));
    assert.deepEqual(
      listed('tests').filter((name) => !comparisons.test(name)),
      others,
    );
  });

  const { inventory, rows } = page(
    manual('guide/inventory.md', 'Jinja templates'),
    /^\| `(\{[{%].*[%}]\})` \| `(.*)` \|$/,
  );

  it('has the value of each template', () => {
    assert.ok(rows.length >= 11);
    for (const { input, result } of rows) {
      const text = inventory.replace('rack: 7', `rack: 7\n      example: ${JSON.stringify(input)}`);
      const value = parseInventory(text, 'templates.md').hosts.get('web1')?.vars['example'];
      assert.deepEqual(value, JSON.parse(result), input);
    }
  });
});
