import { mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { inNewScope } from '../../../lib/util/run-scope.ts';
import { Workplace } from '../../cli/command.ts';

export const COLLECTION = 'collections/ansible_collections/shop/tools';

/** The source of a module with this documentation. */
export function moduleSource(documentation: object, returns: object = {}, more = ''): string {
  return `DOCUMENTATION = r'''${JSON.stringify(documentation)}'''
RETURN = r'''${JSON.stringify(returns)}'''
from ansible.module_utils.basic import AnsibleModule
${more}`;
}

const DATABASE = moduleSource(
  {
    module: 'database',
    short_description: 'Makes a database',
    extends_documentation_fragment: ['shop.tools.login'],
    attributes: { check_mode: { support: 'full' } },
    options: {
      name: { type: 'str', required: true, aliases: ['db'], description: ['Its name, as in C(shop) */.'] },
      state: { type: 'str', choices: ['present', 'absent'], default: 'present', description: 'Whether.' },
      sync: { type: 'str', choices: [true, 2, 'later'] },
      port: { type: 'int' },
      load: { type: 'float' },
      force: { type: 'bool' },
      labels: { type: 'dict' },
      'any-thing': {},
      flags: { type: 'list', elements: 'str', choices: ['a', 'b'] },
      users: {
        type: 'list',
        elements: 'dict',
        suboptions: { login: { type: 'str', required: true }, limit: { type: 'int' } },
      },
    },
  },
  {
    size: {
      type: 'int',
      returned: 'always',
      description: 'See U(https://example.org), B(now), L(a,b), R(c,d).',
    },
    tables: { type: 'list', elements: 'dict', returned: 'changed', contains: { rows: { type: 'int' } } },
  },
);

export const LOGIN = `class ModuleDocFragment:
    DOCUMENTATION = '{"options": {"password": {"type": "str"}}}'
`;

/** A project with a collection and a module of its own. */
export class AnsibleProject extends Workplace {
  constructor() {
    super();
    this.write({
      [`${COLLECTION}/plugins/modules/database.py`]: DATABASE,
      [`${COLLECTION}/plugins/doc_fragments/login.py`]: LOGIN,
      [`${COLLECTION}/meta/runtime.yml`]: `plugin_routing:
  modules:
    old: { redirect: shop.tools.database, deprecation: { removal_version: 9.0.0, warning_text: Say database. } }
    moved: { redirect: shop.other.thing }
    gone: { tombstone: { removal_version: 1.0.0, warning_text: Use database. } }
`,
      'library/bare.py': 'from ansible.module_utils.basic import AnsibleModule\n',
    });
  }

  override write(files: Readonly<Record<string, string>>): void {
    for (const name of Object.keys(files)) mkdirSync(dirname(this.path(name)), { recursive: true });
    super.write(files);
  }

  /** The contents of all files in a folder, at any depth. */
  textsIn(folder: string): readonly string[] {
    return readdirSync(this.path(folder), { recursive: true, encoding: 'utf8' })
      .map((name) => this.path(`${folder}/${name}`))
      .filter((path) => statSync(path).isFile())
      .map((path) => readFileSync(path, 'utf8'));
  }

  /** Calls `work` as a run of its own in this folder, with these variables in the environment. */
  async within<T>(work: () => T | Promise<T>, env: Readonly<Record<string, string>> = {}): Promise<T> {
    const [cwd, before] = [process.cwd(), { ...process.env }];
    const all = { TS_PLAY_CACHE: this.path('cache'), ...env };
    process.chdir(this.folder);
    Object.assign(process.env, all);
    try {
      return await inNewScope(work);
    } finally {
      process.chdir(cwd);
      for (const name of Object.keys(all)) delete process.env[name];
      Object.assign(process.env, before);
    }
  }
}
