import { modeline } from '../schema/modeline.ts';
import { configFile, type Project } from './files.ts';

/**
 * A small example: a playbook, and a role with its spec.
 * @param isHost whether tasks can run on this machine. On a Mac they can't, so the project is for a remote host
 */
export function greetingProject(isHost: boolean): Project {
  return {
    files: {
      ...configFile(),
      'inventory.yml': isHost ? INVENTORY : REMOTE_INVENTORY,
      'group_vars/web.yml': GROUP_VARS,
      'site.ts': PLAYBOOK,
      'roles/greeting/index.ts': ROLE,
      'roles/greeting/templates/greeting.j2': TEMPLATE,
      'roles/greeting/greeting.spec.ts': isHost ? SPEC : HOSTLESS_SPEC,
    },
    scripts: { test: 'node --test roles/*/*.spec.ts' },
    next: [
      '  npm run check                # types, inventory and variables; contacts no host',
      '  npm test                     # the spec of the role, on this machine',
      ...(isHost
        ? []
        : ['  # Tasks run only on Linux: write the address of a Linux host into inventory.yml.']),
      '  npx ts-play site.ts --check  # what a run would change; without --check it makes the changes',
    ],
  };
}

const INVENTORY = `${modeline('inventory.schema.json')}
# Hosts and variables, in Ansible's format.
web:
  hosts:
    # This machine. Replace it with your own hosts:
    #   web1: { ansible_host: 192.0.2.11, ansible_user: root }
    localhost: { ansible_connection: local }
`;

const GROUP_VARS = `${modeline('../vars.schema.json')}
# The variables of all hosts in the group web.
greeting_text: Welcome
greeting_path: /tmp/greeting.txt
`;

const PLAYBOOK = `import { definePlaybook } from 'ts-play';
import { greeting } from './roles/greeting/index.ts';

export default definePlaybook({
  plays: [{ name: 'web servers', hosts: 'web', roles: [greeting()] }],
});
`;

const ROLE = `import { defineRole, template } from 'ts-play';

/** A text for everyone who logs in. */
export const greeting = defineRole({
  name: 'greeting',
  prefix: 'greeting_',
  defaults: {
    greeting_text: 'Hello',
    greeting_path: '/etc/motd',
  },
  // With a schema, a missing or misspelled key of an item is an error.
  vars: {
    type: 'object',
    properties: {
      greeting_contacts: {
        type: 'array',
        default: [],
        items: {
          type: 'object',
          required: ['name'],
          additionalProperties: false,
          properties: { name: { type: 'string' }, team: { type: 'string', default: 'operations' } },
        },
      },
    },
  },
  tasks: ({ vars }) => [template({ source: 'greeting.j2', path: vars.greeting_path, mode: '0644' })],
});
`;

const TEMPLATE = `{{ greeting_text }} to {{ inventory_hostname }}
{% for contact in greeting_contacts %}
- {{ contact.name }} ({{ contact.team }})
{% endfor %}
`;

const SPEC = `import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { definePlaybook, parseInventory, run } from 'ts-play';
import { greeting } from './index.ts';

test('writes the greeting, and changes nothing the second time', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'greeting-'));
  const path = join(folder, 'motd');
  const inventory = parseInventory('all: { hosts: { here: { ansible_connection: local } } }', 'hosts.yml');
  const roles = [greeting({ greeting_text: 'Welcome', greeting_path: path })];
  const playbook = definePlaybook({ plays: [{ name: 'greet', hosts: 'all', roles }] });
  assert.equal((await run(playbook, { inventory })).hosts['here']?.changed, 1);
  assert.equal(readFileSync(path, 'utf8'), 'Welcome to here\\n');
  assert.equal((await run(playbook, { inventory })).hosts['here']?.changed, 0);
  rmSync(folder, { recursive: true });
});
`;

const REMOTE_INVENTORY = `${modeline('inventory.schema.json')}
# Hosts and variables, in Ansible's format.
web:
  hosts:
    # Replace the address and the login with those of a Linux host.
    web1: { ansible_host: your-host.invalid, ansible_user: root }
`;

const HOSTLESS_SPEC = `import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseInventory } from 'ts-play';
import { fileContent, layOut } from 'ts-play/testing';
import { greeting } from './index.ts';

test('renders the greeting', async () => {
  const inventory = parseInventory('all: { hosts: { web1: } }', 'hosts.yml');
  const laidOut = await layOut(greeting({ greeting_text: 'Welcome' }), { inventory });
  assert.equal(fileContent(laidOut, 'web1', '/etc/motd'), 'Welcome to web1\\n');
});
`;
