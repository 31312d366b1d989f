import { defineFact, defineTask, lines, type Script, sh } from '../../../lib/index.ts';
import type { SelinuxWant } from './needs.ts';
import { askModule, type Edit, type ModuleState, moduleEdits, moduleStateIn } from './policy-module.ts';

/** The labels of ports that belong to no service. */
const FREE = ['unreserved_port_t', 'ephemeral_port_t'];

interface Policy {
  /** Whether each is on, now and after a reboot. */
  readonly booleans: ReadonlyMap<string, boolean>;
  /** Local changes come first, because they override the policy. */
  readonly labels: readonly { readonly type: string; readonly ports: string }[];
  readonly module?: ModuleState;
}

function askPolicy({ booleans, ports, module }: SelinuxWant) {
  return defineFact<Policy>({
    name: 'SELinux policy',
    script: sh`${booleans ? sh`semanage boolean -l` : sh`:`} && ${ports ? sh`semanage port -l -C && semanage port -l` : sh`:`} && ${module ? askModule(module) : sh`:`}`,
    parse({ code, stdout, stderr }) {
      if (code !== 0) throw new Error(`semanage can't read the policy: ${stderr}`);
      const rows = [...stdout.matchAll(/^(\w+) +\((\w+) *, *(\w+)\)/gm)];
      return {
        booleans: new Map(rows.map(([, name = '', now, kept]) => [name, now === 'on' && kept === 'on'])),
        labels: [...stdout.matchAll(/^(\w+) +tcp +(.+)$/gm)].flatMap(([, type = '', list = '']) =>
          list
            .trim()
            .split(', ')
            .map((each) => ({ type, ports: each })),
        ),
        ...(module && { module: moduleStateIn(stdout, module) }),
      };
    },
  });
}

/** The narrowest label that has all these ports. */
function labelOf({ labels }: Policy, ports: string) {
  const first = (range: string) => Number.parseInt(range, 10);
  const last = (range: string) => Number(range.split('-').at(-1));
  const size = (range: string) => last(range) - first(range);
  return labels
    .filter((each) => first(each.ports) <= first(ports) && last(ports) <= last(each.ports))
    .sort((a, b) => size(a.ports) - size(b.ports))[0];
}

function editsOf(policy: Policy, want: SelinuxWant): readonly Edit[] {
  const { booleans = [], ports = [], remotePorts = [], types = [], module } = want;
  const to = policy.labels.find(({ type }) => type === types[0])?.type;
  const free = remotePorts.filter((port) => FREE.includes(labelOf(policy, String(port))?.type ?? ''));
  return [
    ...booleans
      .filter((name) => policy.booleans.get(name) === false)
      .map((name) => ({
        change: { what: name, from: 'off', to: 'on' },
        commands: [`boolean -m --on ${name}`],
      })),
    ...[...ports, ...free].map(String).flatMap((port) => {
      const label = labelOf(policy, port);
      if (to === undefined || types.includes(label?.type ?? '')) return [];
      const command = `port ${label?.ports === port ? '-m' : '-a'} -t ${to} -p tcp ${port}`;
      return [{ change: { what: `port ${port}`, from: label?.type, to }, commands: [command] }];
    }),
    ...(module && policy.module ? moduleEdits(policy.module, module) : []),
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
  claims: ({ booleans = [], ports = [] }) =>
    Object.fromEntries([...booleans, ...ports].map((each) => [`selinux ${each}`, 'allowed'])),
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
