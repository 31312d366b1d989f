import type { HostSelection } from '../../model/host-view.ts';
import type { Play } from '../../model/play.ts';
import type { RoleUse } from '../../model/role.ts';
import type { RunOptions } from '../options.ts';
import { areTagsSelected } from './steps/tags.ts';

/** The options that make a run partial, apart from the limit. */
type TaskSelection = Pick<RunOptions, 'roles' | 'tags' | 'skipTags' | 'startAtTask' | 'finished'>;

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
    const requestedBefore = (index: number) =>
      [...plays.flatMap((each) => each.selected), ...uses.slice(0, index)]
        .map(({ name }) => name)
        .filter((name) => requested.includes(name));
    const selected =
      requested.length === 0
        ? uses
        : uses.filter((use, index) => isRoleSelected(use, requested, requestedBefore(index)));
    this.#plays.set(host, [...plays, { ...next, selected }]);
    return selected;
  }

  of(host: string): HostSelection {
    const plays = this.#plays.get(host) ?? [];
    return {
      roles: this.#options.roles ?? [],
      isOutsideLimit: plays.some(({ isInLimit }) => !isInLimit),
      statusOf: (role, tags = []) => {
        const last = plays.findLast(({ play }) => play.roles?.some(({ name }) => name === role));
        if (last === undefined) return 'absent';
        if (!this.#runs(host, last, role, tags)) return 'excluded';
        return this.#options.startAtTask === undefined ? 'selected' : 'uncertain';
      },
    };
  }

  #runs(
    host: string,
    { name, play, isInLimit, selected }: HostPlay,
    role: string,
    own: readonly string[],
  ): boolean {
    const { tags, skipTags, finished } = this.#options;
    return (
      isInLimit &&
      selected
        .filter((use) => use.name === role)
        .slice(finished?.(name, host, role) ?? 0)
        .some((use) => areTagsSelected([...(play.tags ?? []), ...use.tags, ...own], tags, skipTags))
    );
  }
}
