import { execFileSync } from 'node:child_process';
import { definePlaybook, lines, parseInventory, run, type Script, sh } from '../../../../lib/index.ts';
import { openHost, ROOT } from '../world.ts';
import { Agent } from './agent.ts';
import type { Case, Difference, Kind, Result } from './kind.ts';

const [OURS, ANSIBLE] = ['hadoop001', 'hadoop002'] as const;
const inventory = parseInventory('all: {hosts: {host: {ansible_become: false}}}', 'hosts.yml');

/** Two equal hosts: ts-play changes one, and Ansible the other. */
export class Twins {
  readonly #ours: Agent;
  readonly #ansible: Agent;

  private constructor(ours: Agent, ansible: Agent) {
    this.#ours = ours;
    this.#ansible = ansible;
  }

  static async open(): Promise<Twins> {
    return new Twins(await Agent.start(OURS), await Agent.start(ANSIBLE, { withAnsible: true }));
  }

  async onBoth(script: Script): Promise<void> {
    await Promise.all([this.#ours.shell(script), this.#ansible.shell(script)]);
  }

  async play({ reset, shows }: Kind, each: Case, folder: string): Promise<Omit<Difference, 'key'>> {
    await this.onBoth(
      lines(reset, sh`rm -rf ${ROOT} /var/lib/ts-play/transfers.1; mkdir ${ROOT}; cd ${ROOT}`, each.given),
    );
    if (each.sources) {
      const script = lines(sh`umask 022; mkdir -p ${folder}; cd ${folder}`, each.sources);
      execFileSync('sh', ['-ec', script.reveal()]);
      await this.#ansible.shell(script);
    }
    const calls = [each.ansible].flat();
    const before = await this.#ours.state(shows);
    const [ours, ansible] = await Promise.all([
      apply(each).catch((error: unknown): Result => ({ status: 'failed', error: String(error) })),
      this.#ansible.ansible(calls),
    ]);
    return {
      args: calls[0]?.args ?? {},
      before,
      ours: { ...ours, state: await this.#ours.state(shows) },
      ansible: { ...ansible, state: await this.#ansible.state(shows) },
    };
  }

  close(): void {
    this.#ours.close();
    this.#ansible.close();
  }
}

async function apply(each: Case): Promise<Result> {
  const playbook = definePlaybook({
    plays: [{ name: 'case', hosts: 'all', allow: ['unmatched-bounds'], tasks: [each.tasks()].flat() }],
  });
  const { exitCode, tasks } = await run(playbook, { inventory, connect: () => openHost(OURS) });
  const error = tasks.flatMap(({ error }) => (error ? `${error.what}: ${error.why ?? ''}` : [])).join('\n');
  if (exitCode !== 0) return { status: 'failed', error };
  return { status: tasks.some(({ status }) => status === 'changed') ? 'changed' : 'ok', error };
}
