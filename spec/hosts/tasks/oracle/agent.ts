import assert from 'node:assert/strict';
import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { hostCommand } from '../../../../lib/extras/lab/inside.ts';
import { type Script, sh } from '../../../../lib/index.ts';
import { packageRoot } from '../../../../lib/util/package.ts';
import { command, LAB } from '../../support/lab.ts';
import { ROOT } from '../world.ts';
import type { Call, Result, State } from './kind.ts';

const HOME = '/opt/oracle';
const ARCHIVE = `${packageRoot}/node_modules/.cache/ansible-modules.tar`;

/** Packs Debian's Ansible with two of its collections. All of them would take 250 MB. */
const PACK_ANSIBLE = sh`if [ ! -e ${ARCHIVE} ]; then
  work=$(mktemp -d); trap 'rm -rf "$work"' EXIT; cd "$work"
  set -- ansible ansible-core python3-jinja2 python3-markupsafe python3-packaging python3-yaml
  apt-get download "$@" || { apt-get update; apt-get download "$@"; }
  python=./usr/lib/python3/dist-packages
  dpkg-deb --fsys-tarfile ansible_*.deb | tar -x $python/ansible_collections/ansible/posix $python/ansible_collections/community/general
  for deb in ansible-core_*.deb python3-*.deb; do dpkg-deb -x "$deb" .; done
  mkdir -p "$(dirname ${ARCHIVE})"
  tar -C $python --exclude=ansible_test --exclude=tests -cf ${ARCHIVE}.$$ .
  mv ${ARCHIVE}.$$ ${ARCHIVE}
fi`;

/** agent.py on a host of the lab. It takes one request at a time. */
export class Agent {
  readonly #input: Writable;
  readonly #answers: AsyncIterator<string>;

  private constructor({ stdin, stdout }: ChildProcessByStdio<Writable, Readable, null>) {
    this.#input = stdin.on('error', () => {});
    this.#answers = createInterface({ input: stdout })[Symbol.asyncIterator]();
  }

  static async start(host: string, { withAnsible = false } = {}): Promise<Agent> {
    const enter = await hostCommand(LAB, host, []);
    const install = sh`unpack() { nsenter ${enter} tar -x -C ${HOME}; }
nsenter ${enter} mkdir -p ${HOME}
tar -C ${packageRoot}/spec/hosts/tasks/oracle -c agent.py run_tasks.py | unpack
${withAnsible ? sh`${PACK_ANSIBLE}; nsenter ${enter} test -d ${HOME}/ansible || unpack <${ARCHIVE}` : sh`:`}`;
    const { code, stderr } = await command(['sh', '-ec', install.reveal()]);
    assert.equal(code, 0, stderr);
    return new Agent(
      spawn('nsenter', [...enter, 'python3', `${HOME}/agent.py`], { stdio: ['pipe', 'pipe', 'inherit'] }),
    );
  }

  shell(script: Script): Promise<string> {
    return this.#ask('shell', script.reveal());
  }

  state(shows: Script | undefined): Promise<State> {
    return this.#ask('state', ROOT, shows?.reveal());
  }

  ansible(calls: readonly Call[]): Promise<Result> {
    return this.#ask('ansible', calls);
  }

  close(): void {
    this.#input.end();
  }

  async #ask<T>(...request: readonly unknown[]): Promise<T> {
    this.#input.write(`${JSON.stringify(request)}\n`);
    const line = await this.#answers.next();
    if (line.done) throw new Error(`agent.py has ended at ${JSON.stringify(request)}`);
    const answer = JSON.parse(line.value) as { value: T } | { error: string };
    if ('error' in answer) throw new Error(answer.error);
    return answer.value;
  }
}
