/** A question for both programs: an inventory in files, and what to ask about it. All paths are relative to one folder. */
export interface Case {
  readonly files: Readonly<Record<string, string>>;
  /** The values of `-i`: files, folders, or lists of hosts. */
  readonly sources: readonly string[];
  /** The folder of the playbook, whose `group_vars` and `host_vars` count too. */
  readonly playbookFolder?: string;
  /** The values of `-e`. */
  readonly extraVars?: readonly string[];
  readonly hashBehaviour?: 'merge';
  readonly patterns?: readonly Selection[];
  /** Whether values are compared after their templates were evaluated. */
  readonly templated?: boolean;
}

/** `hosts:` and `--limit`. */
export interface Selection {
  readonly pattern: string;
  readonly limit?: string;
}

/** A result or an error, with the warnings. */
export interface Attempt<T> {
  readonly value?: T;
  readonly error?: string;
  readonly warnings: readonly string[];
}

/** What a program makes of a case. */
export interface Answer {
  /** In the order of their first appearance. */
  readonly hosts: readonly string[];
  readonly groups: Readonly<Record<string, readonly string[]>>;
  /** For each host, its groups in the order in which their variables are merged. */
  readonly groupsOf: Readonly<Record<string, readonly string[]>>;
  /** For each host, its variables; of a templated case, an {@link Attempt} for each. */
  readonly vars: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  readonly selected: readonly Attempt<readonly string[]>[];
}
