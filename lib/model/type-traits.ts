// All that the engine knows about single built-in task types. The lint rejects a test of a type's name elsewhere.

/** The types that have each trait. */
const TRAITS = {
  /** Its change is the user's script. */
  runsScript: ['command', 'action'],
  /** Its probe is the user's guard, and `creates` names what it writes. */
  hasGuard: ['command'],
  /** Its only script is its probe, which the user has written. */
  isCondition: ['requirement', 'until'],
  /** It tests its condition once, without running pending handlers first. */
  isCheck: ['requirement'],
  /** It needs only a POSIX shell. */
  isPortable: ['command', 'action', 'requirement', 'until', 'http', 'flush handlers'],
  isFlush: ['flush handlers'],
  /** Like `isHandlerTask`, which a Temporal workflow can't import. */
  isHandler: ['handler'],
  alwaysFails: ['fail'],
  /** It takes `content` and `follow`. */
  writesFile: ['file'],
  /** Its source is searched in `templates`, and rendered. */
  isTemplate: ['template'],
  /** It takes `line`, which its file must keep. */
  writesLine: ['line'],
  /** It must not restore the members that a script of its step removes. */
  unpacks: ['archive'],
  /** Without changes, its script records what the probe has found out. The script is empty if there is nothing to record. */
  recordsState: ['download'],
  /** Its probe may download a URL, to compare it with an existing file. */
  downloadsInProbe: ['download'],
  /** It is the last task of a `pruned` block, which the removals follow. */
  endsPrunedBlock: ['pruned'],
  /** It has no arguments or scripts that a reviewer of a plan needs. */
  isBookkeeping: ['result', 'pruned records'],
  /** Its follow-up tasks come from the engine, not from the playbook. */
  isExpansion: ['expansion'],
  /** `ts-play undo` has made it from a record. */
  isUndo: ['undo'],
  /** Its own probe tells whether the host has its `accounts`. */
  probesAccounts: ['user'],
  // These may affect the next login.
  changesFirewall: ['firewall'],
  changesKeys: ['authorizedKey'],
  changesGroup: ['group'],
} satisfies Record<string, readonly string[]>;

/**
 * The key under which a task has the name of its custom type. Copies of a built-in task lack it, as do the tasks of an earlier
 * release of the library, so both keep their traits.
 */
export const CUSTOM_TYPE = Symbol.for('ts-play.custom-type.1');

/** A custom type has no traits, whatever its name. */
export function hasTrait(
  task: { readonly type: string; readonly [CUSTOM_TYPE]?: string },
  trait: keyof typeof TRAITS,
): boolean {
  return TRAITS[trait].includes(task.type) && task[CUSTOM_TYPE] !== task.type;
}
