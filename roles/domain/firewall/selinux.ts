import { defineFact, defineTask, lines, type Script, sh } from '../../../lib/index.ts';
import { resource } from '../resources.ts';
import type { SelinuxWant } from './needs.ts';
import { askModule, type Edit, type ModuleState, moduleEdits, moduleStateIn } from './policy-module.ts';
import { type Labels, labelsIn, planPorts } from './port-labels.ts';

interface Policy {
  /** Whether each is on, now and after a reboot. */
  readonly booleans: ReadonlyMap<string, boolean>;
  readonly labels: Labels;
  readonly module?: ModuleState;
}

const END_OF_LOCAL = 'end of local labels';

function askPolicy({ booleans, ports, module }: SelinuxWant) {
  const parts = [
    booleans ? sh`semanage boolean -l` : sh`:`,
    ports ? sh`semanage port -l -C && echo ${END_OF_LOCAL} && semanage port -l` : sh`:`,
    module ? askModule(module) : sh`:`,
  ];
  return defineFact<Policy>({
    name: 'SELinux policy',
    script: parts.reduce((all, part) => sh`${all} && ${part}`),
    parse({ code, stdout, stderr }) {
      if (code !== 0) throw new Error(`semanage can't read the policy: ${stderr}`);
      const rows = [...stdout.matchAll(/^(\w+) +\((\w+) *, *(\w+)\)/gm)];
      const [local = '', all = ''] = stdout.split(END_OF_LOCAL);
      return {
        booleans: new Map(rows.map(([, name = '', now, kept]) => [name, now === 'on' && kept === 'on'])),
        labels: { local: labelsIn(local), all: labelsIn(all) },
        ...(module && { module: moduleStateIn(stdout, module) }),
      };
    },
  });
}

function editsOf(policy: Policy, want: SelinuxWant): readonly Edit[] {
  const { booleans = [], module } = want;
  const { edits, shared } = planPorts(policy.labels, want);
  return [
    ...booleans
      .filter((name) => policy.booleans.get(name) === false)
      .map((name) => ({
        change: { what: name, from: 'off', to: 'on' },
        commands: [`boolean -m --on ${name}`],
      })),
    ...edits,
    ...(module && policy.module ? moduleEdits(policy.module, module, shared) : []),
  ];
}

/** The policy denies a child of `semanage` the pipes of the run, and logs that. So only the repeat of a failure shows its output. */
function transaction(commands: readonly string[]): Script {
  return sh`printf '%s\n' ${commands} >edits
semanage import -f edits </dev/null >/dev/null 2>&1 || semanage import -f edits`;
}

/** Booleans, port labels and a module, in one transaction: each one compiles the whole policy. */
export const selinux = defineTask<SelinuxWant, Policy>({
  name: 'selinux',
  title: ({ booleans = [], ports = [] }) => `SELinux allows ${[...booleans, ...ports].join(', ')}`,
  resources: ({ booleans = [], ports = [] }) =>
    [...booleans, ...ports].map((each) => resource(`selinux ${each}`, 'allowed')),
  fact: askPolicy,
  diff: (policy, want) => editsOf(policy, want).map(({ change }) => change),
  apply(want, _changes, policy) {
    const edits = editsOf(policy, want);
    const commands = edits.flatMap((each) => each.commands);
    return lines(
      sh`work=$(mktemp -d); trap 'rm -rf "$work"' EXIT; cd "$work"`,
      ...edits.flatMap(({ before }) => before ?? []),
      ...(commands.length > 0 ? [transaction(commands)] : []),
      ...edits.flatMap(({ after }) => after ?? []),
    );
  },
});
