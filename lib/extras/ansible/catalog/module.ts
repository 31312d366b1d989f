/** An option of a module, or a field of its result, as its documentation describes it. */
export interface Option {
  /** Ansible's name, such as `str`, `path` or `list`; `raw` if the documentation has none. */
  readonly type: string;
  /** The type of a list's items. */
  readonly elements?: string;
  readonly required?: boolean;
  readonly choices?: readonly unknown[];
  readonly default?: unknown;
  readonly aliases?: readonly string[];
  /** The keys of a dictionary, or of each one in a list. */
  readonly options?: Options;
  readonly description: string;
  /** When a result has this field. */
  readonly returned?: string;
}

export type Options = Readonly<Record<string, Option>>;

/** A module of the user's Ansible that runs on a host by itself. */
export interface Module {
  /** The full name after redirects. Modules in `library/` are in `ansible.legacy`. */
  readonly name: string;
  readonly file: string;
  /** The name under which Python imports it, as in `ansible.modules.ping`. */
  readonly pythonName: string;
  readonly summary: string;
  /** Undefined if it has no documentation. */
  readonly options?: Options | undefined;
  readonly returns: Options;
  /** What the documentation says. */
  readonly checkMode: 'full' | 'partial' | 'none' | 'unknown';
  readonly deprecation?: string | undefined;
  /** The folders that contain `ansible_collections`, in Ansible's order. */
  readonly collectionPaths: readonly string[];
  /** The folders `module_utils` of the project and of `ansible.cfg`. */
  readonly moduleUtilsPaths: readonly string[];
}

/** Why a name is no such module. */
export interface Problem {
  readonly problem: 'unknown' | 'collection' | 'action' | 'device' | 'powershell' | 'foreign' | 'error';
  /** The name after redirects. */
  readonly name: string;
  /** For `unknown`, the names that exist beside it. */
  readonly known?: readonly string[];
  /** For `error`, Ansible's message. */
  readonly message?: string;
}
