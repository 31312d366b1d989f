import { mkdirSync, readFileSync } from 'node:fs';
import {
  connectLocal,
  type Play,
  parseInventory,
  type RunEvent,
  type RunOptions,
  run,
  type Task,
  type TaskOptions,
  type TemplateWant,
  template,
} from '../../lib/index.ts';
import { PlayError } from '../../lib/util/errors.ts';
import { Workplace } from '../cli/command.ts';

/** A folder with templates, and runs on the host `a`. The hosts `a` and `b` are this machine; `down` can't be reached. */
export class TemplateSite extends Workplace {
  contacted: string[] = [];
  events: RunEvent[] = [];

  constructor() {
    super();
    mkdirSync(this.path('templates'));
  }

  /** The task that renders this text to {@link TemplateSite.output}. */
  task(text: string, want: Partial<TemplateWant> = {}, options: TaskOptions = {}): Task {
    this.write({ 'templates/t.j2': text });
    return template({ source: this.path('templates/t.j2'), path: this.path('out'), ...want }, options);
  }

  get output(): string {
    return readFileSync(this.path('out'), 'utf8');
  }

  /** @param vars in YAML, without braces */
  play(play: Partial<Play>, vars = '', options: Partial<RunOptions> = {}): ReturnType<typeof run> {
    [this.contacted, this.events] = [[], []];
    const inventory = parseInventory(
      `all: { hosts: { a: {}, b: {}, down: {} }, vars: { ${vars} } }`,
      'hosts.yml',
    );
    return run(
      { plays: [{ name: 'p', hosts: 'a', ...play }] },
      {
        inventory,
        onEvent: (event) => void this.events.push(event),
        connect: async ({ name }) => {
          this.contacted.push(name);
          if (name === 'down') throw new PlayError({ kind: 'unreachable', what: 'no route' });
          return connectLocal();
        },
        ...options,
      },
    );
  }
}
