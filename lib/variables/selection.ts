import type { HostSelection } from '../model/host-view.ts';
import type { Play } from '../model/play.ts';
import type { RoleUse } from '../model/role.ts';
import { areTagsSelected } from '../model/tags.ts';

/** The options that make a run partial, apart from the limit. */
interface TaskSelection
  extends Partial<Record<'roles' | 'tags' | 'skipTags', readonly string[] | undefined>> {
  readonly startAtTask?: string | undefined;
  readonly finished?: ((play: string, host: string, role: string) => number) | undefined;
}

/** A play that matches a host. */
interface HostPlay {
  readonly name: string;
  readonly play: Play;
  readonly isInLimit: boolean;
  /** The roles of the play that `--role` selects for this host. */
  readonly selected: readonly RoleUse[];
}

/**
 * Whether `--role` selects a role, by its name or through its option `runsWith`.
 * @param requested the values of `--role`
 * @param earlier the requested roles that the host has run before this role
 */
export function isRoleSelected(
  { name, runsWith = [] }: RoleUse,
  requested: readonly string[] = [],
  earlier: readonly string[] = requested,
): boolean {
  if (requested.length === 0 || requested.includes(name)) return true;
  return earlier.some((role) => runsWith === 'all' || runsWith.includes(role));
}

/** Records which parts of a playbook a run selects for each host. */
export class RunSelection {
  readonly #options: TaskSelection;
  readonly #plays = new Map<string, HostPlay[]>();

  constructor(options: TaskSelection) {
    this.#options = options;
  }

  /** Adds the next play of a host. @returns the roles that `--role` selects */
  add(host: string, next: Omit<HostPlay, 'selected'>): readonly RoleUse[] {
    const { roles: requested = [] } = this.#options;
    const plays = this.#plays.get(host) ?? [];
    const uses = next.play.roles ?? [];
    const earlier = plays.flatMap((each) => each.selected);
    const requestedBefore = (index: number) =>
      requested.filter((role) => [...earlier, ...uses.slice(0, index)].some(({ name }) => name === role));
    const selected = uses.filter((use, index) => isRoleSelected(use, requested, requestedBefore(index)));
    this.#plays.set(host, [...plays, { ...next, selected }]);
    return selected;
  }

  of(host: string): HostSelection {
    const { roles = [], tags, skipTags, startAtTask, finished } = this.#options;
    const plays = this.#plays.get(host) ?? [];
    return {
      roles,
      isOutsideLimit: plays.some(({ isInLimit }) => !isInLimit),
      statusOf: (role, own = []) => {
        const last = plays.findLast(({ play }) => play.roles?.some(({ name }) => name === role));
        if (last === undefined) return 'absent';
        if (!last.isInLimit) return 'excluded';
        const isSelected = last.selected
          .filter(({ name }) => name === role)
          .slice(finished?.(last.name, host, role) ?? 0)
          .some((use) => areTagsSelected([...(last.play.tags ?? []), ...use.tags, ...own], tags, skipTags));
        if (!isSelected) return 'excluded';
        return startAtTask === undefined ? 'selected' : 'uncertain';
      },
    };
  }
}
