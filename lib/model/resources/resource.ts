/** Properties of a resource. One that is undefined stays as it is. `exists: false` means that the resource is removed. */
export type Properties = Readonly<Record<string, unknown>>;

/** The properties of the kinds of resources that the built-in task types manage. */
export interface ResourceKinds {
  /** Whatever is at a path. The id is absolute, without doubled or final slashes. */
  readonly file: {
    readonly exists?: boolean | undefined;
    readonly type?: 'file' | 'directory' | 'link' | undefined;
    /** Identifies what the task writes, or is the target of a link. Tasks that edit a part of the file have `lines`. */
    readonly content?: string | undefined;
    /** The checksum and the text of the new content, if they are known. Only for `leaves`: they may be secret. */
    readonly sha256?: string | undefined;
    readonly text?: string | undefined;
    readonly owner?: string | undefined;
    readonly group?: string | undefined;
    readonly mode?: string | undefined;
    /** Owner, group and mode are also those of a directory's contents. */
    readonly recurse?: true | undefined;
  };
  /** A user, by name. */
  readonly user: {
    readonly exists?: boolean | undefined;
    readonly uid?: number | undefined;
    readonly group?: string | undefined;
    readonly groups?: readonly string[] | undefined;
    readonly onlyGroups?: true | undefined;
    readonly home?: string | undefined;
    readonly hasHome?: true | undefined;
    readonly shell?: string | undefined;
    readonly comment?: string | undefined;
    /** A date or `never`. */
    readonly expires?: string | undefined;
    /** Identifies the password. */
    readonly password?: string | undefined;
  };
  /** A group, by name. */
  readonly group: { readonly exists?: boolean | undefined; readonly gid?: number | undefined };
  /** A package, by name. Its version may be `latest`. */
  readonly package: {
    readonly exists?: boolean | undefined;
    readonly version?: string | undefined;
    readonly hold?: boolean | undefined;
  };
  /** A systemd unit, by its name without `.service`. */
  readonly service: {
    readonly running?: boolean | undefined;
    readonly enabled?: boolean | undefined;
    readonly masked?: boolean | undefined;
  };
}

/** The properties of a kind of resource. */
export type PropertiesOf<Kind extends string> = Kind extends keyof ResourceKinds
  ? ResourceKinds[Kind]
  : Properties;

/** One thing on a host that a task manages, and what the task wants of it. */
export interface Resource<Kind extends string = string> {
  /** One of {@link ResourceKinds}, or a word of your own. */
  readonly kind: Kind;
  /** Which one of its kind. */
  readonly id: string;
  /** Plain data, which errors show. A string stands for `{ value }`, and `'absent'` for `{ exists: false }`. */
  readonly state: PropertiesOf<Kind> | string;
  /** For a file: the task writes a secret to it, so no diff of the run shows its old lines. */
  readonly isSecret?: boolean | undefined;
  /** @internal For a file in `leaves` without `text`: whether it keeps its content, or else how to read a short new text. */
  readonly isUnchanged?: boolean;
  /** @internal */
  readonly readText?: () => string | undefined;
  /** What the user should do if another task contradicts this desired state. Default: remove one of the tasks. */
  readonly repair?: string | undefined;
  /** Whether this desired state still holds after a task that wants another value of the property. Default: no. */
  tolerates?(property: string, other: PropertiesOf<Kind>): boolean;
  /** Whether the task only makes room for a later one of its step that wants this. Its desired state then does not count. */
  yieldsTo?(later: PropertiesOf<Kind>): boolean;
  /** Whether the task would remove another resource of the kind, such as a further file in its directory. */
  removes?(id: string, other: PropertiesOf<Kind>): boolean;
}

/** The kind of a path that a change removes, and may create again with unknown content. Only for `leaves`. */
export const DISCARDED_FILE = 'discarded file';

/** What a change may do beside its resources: add files, accounts, units and packages, and start them; or anything. */
export type SideEffects = 'additions' | 'anything';

/** `KIND ID`. */
export function nameOf({ kind, id }: Pick<Resource, 'kind' | 'id'>): string {
  return id === '' ? kind : `${kind} ${id}`;
}

/** The directories above a path, without `/`. */
export function parentsOf(path: string): readonly string[] {
  const parents: string[] = [];
  for (let at = path.lastIndexOf('/'); at > 0; at = path.lastIndexOf('/', at - 1))
    parents.push(path.slice(0, at));
  return parents;
}
