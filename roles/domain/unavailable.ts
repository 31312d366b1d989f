import { type GateContext, type HostView, messageOf, packagePlan, packages } from '../../lib/index.ts';

/** What apt and dnf say if the repositories lack something. Other trouble, such as an interrupted installation, may go away. */
const LACKING =
  /Unable to locate package|has no installation candidate|Unable to find a match|No match for argument|nothing provides|no enabled repositories|Failed to download metadata/;

/**
 * Why a host's repositories can't give it the packages that it lacks; undefined if they can, or if a task of the user may add a
 * repository before they are needed.
 */
export async function unavailable(
  { query, followsOwnTasks }: Pick<GateContext, 'query' | 'followsOwnTasks'>,
  host: HostView,
  names: readonly string[],
): Promise<string | undefined> {
  if (names.length === 0 || followsOwnTasks?.()) return undefined;
  const task = packages({ names, markManual: false });
  const reply = (await query([host], { ...task.probe, name: task.title, parse: (each) => each })).get(
    host.name,
  );
  if (reply === undefined) return undefined;
  const { changes } = task.assess(reply, []);
  const missing = names.filter((name) => changes.some(({ what }) => what === `package ${name}`));
  if (missing.length === 0) return undefined;
  const plan = packagePlan({ names: missing });
  const answers = await query([host], {
    ...plan,
    parse(each) {
      try {
        plan.parse(each);
        return [];
      } catch (error) {
        return [...new Set(messageOf(error).split('\n'))].filter((row) => LACKING.test(row));
      }
    },
  });
  const said = answers.get(host.name) ?? [];
  return said.length === 0
    ? undefined
    : `its repositories lack packages (${said.map((row) => row.trim()).join('; ')})`;
}
