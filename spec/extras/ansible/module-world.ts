import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { ansibleModule, type ModuleOptions } from '../../../lib/extras/ansible/api.ts';
import type { RunOptions, Task } from '../../../lib/index.ts';
import { type Played, World } from '../../features/undo/world.ts';
import { AnsibleProject } from './project.ts';

/** Logs its name, runs `code`, and exits with the result that this leaves. */
const ACT = `import os, sys
from ansible.module_utils.basic import AnsibleModule
spec = {name: {'type': 'raw'} for name in ('name', 'log', 'code', 'value', 'result', 'checks')}
from ansible.module_utils.basic import _load_params
module = AnsibleModule(spec, supports_check_mode=_load_params().get('checks', True))
value, result = module.params['value'], module.params['result'] or {}
if not module.check_mode:
    with open(module.params['log'], 'a') as log:
        log.write('%s %d\\n' % (module.params['name'], os.getppid()))
exec(module.params['code'] or '')
module.exit_json(**result)
`;

/** This machine as the host of a project whose module `act` does what a spec tells it. */
export class ModuleWorld {
  readonly project = new AnsibleProject();
  host = new World();

  constructor() {
    this.project.write({ 'library/act.py': ACT });
  }

  /** The host's folder for the files of modules. */
  get cache(): string {
    return this.project.path('xdg/ts-play/ansible-1');
  }

  get packages(): readonly string[] {
    return readdirSync(this.cache).sort();
  }

  act(name: string, args: object = {}, options?: ModuleOptions) {
    return ansibleModule('act', { name, log: this.host.at('log'), ...args }, options);
  }

  /** The names of the modules that have run for real, with `|` where a new Python begins. */
  get log(): string {
    const text = existsSync(this.host.at('log')) ? readFileSync(this.host.at('log'), 'utf8') : '';
    const lines = [...text.matchAll(/(.*) (\d+)\n/g)];
    return lines
      .map(([, name, pid], i) => (i > 0 && pid !== lines[i - 1]?.[2] ? `| ${name}` : name))
      .join(' ');
  }

  within<T>(work: () => T | Promise<T>): Promise<T> {
    return this.project.within(work, { XDG_CACHE_HOME: this.project.path('xdg') });
  }

  play(tasks: () => readonly Task[], options: Partial<RunOptions> = {}): Promise<Played> {
    return this.within(() => this.host.play(tasks(), options));
  }

  /** A new host with the same cache. */
  renew(): void {
    this.host.remove();
    this.host = new World();
  }

  remove(): void {
    this.host.remove();
    this.project.dispose();
  }
}

export function statuses({ events }: Played): string {
  return events.flatMap((event) => (event.type === 'task' ? event.status : [])).join(', ');
}
