import assert from 'node:assert/strict';
import { type Play, parseInventory } from '../../../lib/index.ts';
import { runRedactor } from '../../../lib/util/secrets/redact.ts';
import { Site } from '../site.ts';

describe('a part of a password', () => {
  /** The text as the run shows it, and whether a file with it must be private. */
  async function shown(text: string, hosts: string): Promise<readonly unknown[]> {
    let result: readonly unknown[] = [];
    const tasks: Play['tasks'] = () => {
      runRedactor().learn('billing2024-Xk9!q');
      runRedactor().learnCredential('billing2024-Xk9!q');
      result = [runRedactor().clean(text), runRedactor().hasCredential(text)];
      return [];
    };
    await new Site().run([{ hosts: 'all', tasks }], {
      inventory: parseInventory(`all: ${hosts}`, 'hosts.yml'),
    });
    return result;
  }
  const path = '/srv/billing2024/db.json';

  for (const [where, hosts] of Object.entries({
    'the name of a host': '{ hosts: { billing2024a: } }',
    'the name of a group': '{ children: { billing2024: { hosts: { h1: } } } }',
    'a plain variable': '{ hosts: { h1: { apps: [{ dir: /srv/billing2024 }] } } }',
  }))
    it(`is shown if it is in ${where}`, async () => {
      assert.deepEqual(await shown(path, hosts), [path, false]);
      assert.deepEqual(await shown('billing2024-Xk9 billing2024-Xk9!q', hosts), ['*** ***', true]);
    });

  for (const [where, variable] of Object.entries({
    'no variable': 'a: b',
    'a secret variable': 'old: !secret billing2024-Zp3',
    'another password': 'db: { old_password: billing2024-Zp3 }',
    'a copy of the password': 'url: "pg://app:billing2024-Xk9!q@db"',
  }))
    it(`is masked if it is in ${where}`, async () => {
      const hosts = `{ hosts: { h1: { ${variable} } } }`;
      assert.deepEqual(await shown(path, hosts), ['/srv/***/db.json', true]);
    });
});
