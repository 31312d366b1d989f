import { readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findMaskedSecret } from '../features/mistakes/masked-secrets.ts';
import type { CheckedVars, HostFacts, Reply, Report, RoleUse, Script, StepContext, Task } from '../index.ts';
import type { WithRows } from '../inventory/define-inventory.ts';
import { noExtraVars } from '../inventory/vars/extra-vars.ts';
import type { Given } from '../job/check-request.ts';
import { pick } from '../job/options.ts';
import { loadInput, type RunInput } from '../job/run.ts';
import { flatTasks, type HostQuery } from '../model/flow/task-list.ts';
import { orNoTasks } from '../model/step.ts';
import { isTemplatedTask } from '../model/templated-task.ts';
import { hasTrait } from '../model/type-traits.ts';
import { namedHost } from '../run/prepare/hosts-of.ts';
import { hostsOf, plan } from '../run/prepare/plan.ts';
import { Handoffs, handoffContext } from '../run/prepare/steps/handoffs.ts';
import { renderTasks } from '../run/prepare/steps/render-tasks.ts';
import { withTypedTexts } from '../run/prepare/text-types.ts';
import type { FileWant } from '../tasks/files/file.ts';
import { sourceFile } from '../tasks/files/support/source-file.ts';
import { reveal } from '../util/secrets/secret.ts';
import { declaredVars } from '../variables/file-vars.ts';
import { withHostFacts } from '../variables/play-vars.ts';

/** The answer to a fact: stdout, a whole reply, or `null` for a host that can't answer. */
export type FactAnswer = string | Partial<Reply> | null;

/** The options of `run` that determine the hosts and their variables. */
const INPUT = { inventory: true, vars: true, extraVars: true, vault: true, cwd: true };

/** The options of {@link layOut}. */
export interface LayOutOptions extends Pick<RunInput, keyof typeof INPUT> {
  /** A pattern for the hosts of the play. Default `all`. */
  readonly hosts?: string;
  /** The facts of all hosts, for a role's `tasks`. Ansible's facts are variables: set them in the inventory. */
  readonly facts?: Partial<HostFacts>;
  /** The recorded answers. If it is missing or returns `undefined`, a step that asks for the fact fails. */
  answer?(host: string, fact: { readonly name: string; readonly script: Script }): FactAnswer | undefined;
}

/** The result of a role's steps. */
export interface LaidOut {
  /** Each host's tasks of all steps, in order. */
  readonly tasks: Readonly<Record<string, readonly Task[]>>;
  /** The titles of these tasks. */
  readonly titles: Readonly<Record<string, readonly string[]>>;
  readonly warnings: readonly string[];
  readonly reports: readonly Report[];
}

/**
 * Returns the tasks that a role would run, given mock facts. It checks the role's variables and calls its steps. It
 * connects to no host and applies no task: every step gets the recorded answers, whatever earlier steps would have
 * changed.
 * @throws PlayError `input` for errors that a run would find before it contacts a host; Error for a missing answer
 */
export async function layOut(use: RoleUse, settings: Given<WithRows<LayOutOptions>>): Promise<LaidOut> {
  const options = settings as LayOutOptions;
  const { hosts: pattern = 'all' } = options;
  const warnings: string[] = [];
  const reports: Report[] = [];
  const playbook = { plays: [{ name: use.name, hosts: pattern, roles: [use] }] };
  const input = { ...pick(options, INPUT), inventory: options.inventory };
  const { inventory, extraVars = noExtraVars } = withTypedTexts(await loadInput(playbook, input), playbook);
  const [play] = plan(playbook, inventory, extraVars, {}, (text) => void warnings.push(text));
  const [role] = play?.roles ?? [];
  if (play === undefined || role === undefined) throw new Error(`the play of ${use.name} has no hosts`);
  role.decide?.(play.hosts);
  let hosts = hostsOf(play, role.vars);
  const context: StepContext<CheckedVars> = {
    get hosts() {
      return hosts;
    },
    playHosts: play.allHosts,
    check: false,
    pending: () => [],
    cacheDir: join(tmpdir(), 'ts-play-testing'),
    group: (name) => play.views.group(name),
    async query(asked, fact) {
      const answers = new Map<string, ReturnType<typeof fact.parse>>();
      for (const { name } of asked) {
        const reply = replyOf(name, fact, options);
        // As in a run: a host that can't answer leaves the play.
        if (reply === null) hosts = hosts.filter((each) => each.name !== name);
        else answers.set(name, fact.parse(reply));
      }
      return answers;
    },
    download: async (_host, path) => {
      throw new Error(`layOut has no host to download ${path} from`);
    },
    warn: (text) => void warnings.push(text),
    report: (report) => void reports.push(report),
    ...handoffContext(new Handoffs().forPlay()),
  };
  const tasks = new Map<string, Task[]>(play.hosts.map(({ name }) => [name, []]));
  for (const step of use.steps) {
    const layout = orNoTasks(await withHostFacts(step, (host) => withFacts(host, options))(context));
    for (const view of hosts) {
      const host = namedHost(view.name, inventory);
      const rendering = {
        host,
        inventory,
        extra: extraVars.vars,
        layers: () => [play.views.scope(host, { roles: [use] }, use).vars, declaredVars(view.vars)],
        selected: () => true,
      };
      const query: HostQuery['query'] = async (fact) => {
        const reply = replyOf(view.name, fact, options);
        if (reply === null) throw new Error(`${view.name} can't answer for "${fact.name}"`);
        return fact.parse(reply);
      };
      const given = await layout(Object.assign({ query }, view));
      const own = renderTasks(flatTasks(given), rendering);
      const masked = findMaskedSecret(own, host);
      if (masked) throw masked;
      tasks.get(host.name)?.push(...own);
    }
  }
  return {
    tasks: Object.fromEntries(tasks),
    titles: Object.fromEntries([...tasks].map(([name, own]) => [name, own.map(({ title }) => title)])),
    warnings,
    reports,
  };
}

function withFacts(host: object, { facts = {} }: LayOutOptions): object {
  const get = (given: object, name: string | symbol) => {
    if (typeof name === 'symbol' || Reflect.get(given, name) !== undefined) return Reflect.get(given, name);
    throw new Error(`the role reads facts.${name}: give it to layOut in the option facts`);
  };
  return { ...host, facts: new Proxy(facts, { get }) };
}

function replyOf(
  host: string,
  fact: { readonly name: string; readonly script: Script },
  { answer }: LayOutOptions,
): Reply | null {
  const given = answer?.(host, fact);
  if (given === undefined)
    throw new Error(`no recorded answer of ${host} for "${fact.name}": ${fact.script}`);
  if (given === null) return null;
  return { code: 0, stdout: '', stderr: '', ...(typeof given === 'string' ? { stdout: given } : given) };
}

/**
 * Returns the text that a `file` or `template` task writes to a path, with secrets revealed:
 * `fileContent(await layOut(web(), { inventory }), 'web1', '/etc/web.conf')`.
 * @throws Error if the host has no such task, or if its content is not known
 */
export function fileContent({ tasks }: LaidOut, host: string, path: string): string {
  const files = (tasks[host] ?? []).flatMap((task) => {
    if (!hasTrait(task, 'writesFile') && !hasTrait(task, 'isTemplate')) return [];
    const [want] = (task.given?.() ?? []) as readonly FileWant[];
    return want && want.state !== 'absent' ? { task, want } : [];
  });
  const found = files.findLast(({ want }) => want.path === path);
  if (found === undefined) {
    const paths = files.map(({ want }) => want.path).join(', ') || 'none';
    throw new Error(`no file or template task of ${host} writes ${path}; its files are: ${paths}`);
  }
  const { task, want } = found;
  if (task.sources?.error) throw task.sources.error;
  if (isTemplatedTask(task))
    throw new Error(`the template of ${path} needs facts: set them as variables in the inventory`);
  if (want.source === undefined) return reveal(want.content);
  const { decrypted, path: local } = sourceFile(want.source, want.decrypt ?? true);
  return new TextDecoder('utf-8', { ignoreBOM: true }).decode(decrypted?.bytes ?? readFileSync(local));
}
