import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { compileFunction } from 'node:vm';
import * as library from '../../lib/index.ts';
import {
  type CheckedVars,
  type Fact,
  parseInventory,
  type Reply,
  type RoleUse,
  type Script,
  type Step,
  type Task,
} from '../../lib/index.ts';
import { layOut } from '../../lib/testing/index.ts';
import { packageRoot } from '../../lib/util/package.ts';
import { shippedModules } from '../../roles/program/shipped.ts';
import { manual } from '../support/manual.ts';
import type { Code } from './shellcheck.ts';

/** Collects the scripts of real tasks. Nothing is run: the replies of hosts are guessed from the probes. */
export class Generated {
  readonly #byOrigin = new Map<string, string>();

  /**
   * The longest script of each origin, unless it is mostly the code of earlier ones. All of them would take half a minute, and
   * the check of the templates has the rest.
   */
  get scripts(): readonly Code[] {
    const seen = new Set<string>();
    return [...this.#byOrigin].flatMap(([origin, text]) => {
      const rows = text.split('\n');
      if (rows.filter((row) => !seen.has(row)).length < rows.length / 2) return [];
      for (const row of rows) seen.add(row);
      return { origin, text };
    });
  }

  get origins(): readonly string[] {
    return [...this.#byOrigin.keys()];
  }

  /** The example of each task type, which the reference requires. The files that they name are made up. */
  addExamples(): void {
    const [reference = ''] = manual('reference/tasks.md').split('<!-- /tasks -->');
    const content = '-----BEGIN PGP PUBLIC KEY BLOCK-----\n';
    const sha256 = createHash('sha256').update(content).digest('hex');
    const folder = mkdtempSync(join(tmpdir(), 'ts-play-examples-'));
    try {
      for (const [, code = ''] of reference.matchAll(/^```ts\nimport .*\n\n([\s\S]*?)^```/gm)) {
        for (const [, path = ''] of code.matchAll(/'(\w[\w./-]*\.\w+)'/g)) {
          mkdirSync(join(folder, dirname(path)), { recursive: true });
          writeFileSync(join(folder, path), content);
        }
        // A source is relative to the file of its task.
        const make = compileFunction(
          `return ${code.replace(/\b[\da-f]{64}\b/, sha256)}`,
          Object.keys(library),
          {
            filename: join(folder, 'example.js'),
          },
        );
        this.addTask(make(...Object.values(library)));
      }
    } finally {
      rmSync(folder, { recursive: true });
    }
  }

  /** Each shipped role with the lab's variables, as far as its steps get with guessed replies. */
  async addRoles(): Promise<void> {
    const text = readFileSync(join(packageRoot, 'spec/hosts/support/inventory.yml'), 'utf8');
    const inventory = parseInventory(text.replace(/^ *\w+_source: .*\n/gm, ''), 'lab.yml');
    for (const role of Object.values(shippedModules).flatMap(Object.values)) {
      const use: RoleUse | undefined = role?.definition?.vars && attempt(role);
      if (use === undefined) continue;
      const steps = use.steps.map((step) => this.#collecting(step));
      // It refuses the group that lacks its variables.
      for (const hosts of ['brokers', 'proxies'])
        await layOut(Object.create(use, { steps: { value: steps } }), { inventory, hosts }).catch(() => {});
    }
  }

  /** The probe, the handlers, and the changes after each reply that the type can read. */
  addTask(task: Task): void {
    const { script } = task.probe;
    this.#add(`probe of ${task.type}`, script);
    for (const handler of [task.options.notify ?? []].flat())
      this.#add(`handler ${handler.name}`, handler.script);
    for (const reply of repliesTo(script))
      attempt(() => {
        const assessment = task.assess(reply, []);
        if (assessment.changes.length > 0) this.#add(`apply of ${task.type}`, assessment.apply().script);
      });
  }

  /** A step that can't work with the guessed replies must not keep the later ones from running. */
  #collecting(step: Step<CheckedVars>): Step<CheckedVars> {
    return async (context) => {
      const query = async (hosts: readonly { readonly name: string }[], fact: Fact<unknown>) => {
        this.#add(`fact ${fact.name}`, fact.script);
        const read = repliesTo(fact.script).flatMap((reply) => attempt(() => [fact.parse(reply)]) ?? []);
        return new Map(read.length === 0 ? [] : hosts.map(({ name }) => [name, read[0]]));
      };
      const layout = await (async () => step(Object.assign({}, context, { query })))().catch(() => undefined);
      for (const host of context.hosts)
        for (const task of attempt(() => layout?.(host)) ?? []) this.addTask(task);
      return () => [];
    };
  }

  #add(origin: string, script: Script): void {
    const text = script.reveal();
    if (text.length > (this.#byOrigin.get(origin)?.length ?? 0)) this.#byOrigin.set(origin, text);
  }
}

/** What some programs print on hosts: stat, systemctl, and the probe of the platform. */
const SAMPLES = [
  '0:81a4:0:0:root:root',
  '4096:41ed:0:0:root:root',
  'LoadState=loaded\nActiveState=inactive\nUnitFileState=disabled',
  'platform|debian|12|x86_64|glibc 2.36',
];

/** No output, each word that the probe can print, the samples, and some exit codes. */
function repliesTo(probe: Script): readonly Reply[] {
  const words = [...probe.reveal().matchAll(/(?:\becho ['"]?|\bs=)([\w =|-]+)/g)].map(([, word = '']) =>
    word.trim(),
  );
  return [
    ...[...new Set(['', ...words, ...SAMPLES])].map((stdout) => ({ code: 0, stdout, stderr: '' })),
    ...[1, 2].map((code) => ({ code, stdout: '', stderr: '' })),
  ];
}

function attempt<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}
