import { ownManifest } from '../../util/package.ts';
import { NODE_LANGUAGE } from '../../util/tsconfig/compiler.ts';

/** What differs between the kinds of new projects. */
export interface Project {
  /** By path; one of them is `site.ts`. */
  readonly files: Readonly<Record<string, string>>;
  /** Files that git ignores and only their owner can read. */
  readonly privateFiles?: Readonly<Record<string, string>>;
  /** More patterns for .gitignore. */
  readonly ignored?: readonly string[];
  /** The text of its inventory, if the user has named the hosts. */
  readonly inventory?: string;
  /** More scripts for package.json. */
  readonly scripts?: Readonly<Record<string, string>>;
  /** What to do after `npm install`, in lines. */
  readonly next: readonly string[];
}

/** The first commands to run in a project with remote hosts. */
export const FIRST_COMMANDS = [
  '  npx ts-play ping all          # tests the logins; --accept-new accepts the keys of new hosts',
  '  npx ts-play site.ts --check   # what a run would change; without --check it makes the changes',
];
const json = (value: object) => `${JSON.stringify(value, undefined, 2)}\n`;

/** The configuration file of a new project. @param vaultId the file with the vault password */
export function configFile(
  vaultId?: string,
  inventory = "  inventory: 'inventory.yml',\n",
): Project['files'] {
  const vault = vaultId === undefined ? '' : `  vaultId: '${vaultId}',\n`;
  const text = `import { defineConfig } from 'ts-play';

/** Defaults for the options of ts-play. */
export default defineConfig({
${inventory}${vault}});
`;
  return { 'ts-play.config.ts': text };
}

/**
 * The files of a new project, by path. The schemas are added when the project is loaded.
 * @param tsPlay `file:` and the path of a tarball
 */
export function projectFiles(
  name: string,
  tsPlay: string,
  { files, privateFiles = {}, ignored = [], scripts }: Project,
): Readonly<Record<string, string>> {
  return {
    'package.json': json(manifest(name, tsPlay, scripts)),
    'tsconfig.json': json(TSCONFIG),
    '.gitignore': ['node_modules/', ...ignored, ...Object.keys(privateFiles), ''].join('\n'),
    ...files,
    ...privateFiles,
  };
}

/** The files for an Ansible repository. The configuration names no inventory or vault, so those of `ansible.cfg` apply. */
export function joiningFiles(name: string, tsPlay: string): Project['files'] {
  // With `type: 'module'`, Node.js would reject the repository's CommonJS scripts, such as a dynamic inventory.
  const own = { ...manifest(name, tsPlay, {}), type: undefined, scripts: undefined };
  const tsconfig = { ...TSCONFIG, compilerOptions: { ...TSCONFIG.compilerOptions, module: 'preserve' } };
  return { 'package.json': json(own), 'tsconfig.json': json(tsconfig), ...configFile(undefined, '') };
}

function manifest(name: string, tsPlay: string, scripts: Project['scripts']): object {
  // The same versions as those of ts-play itself, so that npm installs each package once.
  const { '@types/node': nodeTypes = '*', typescript = '*' } = ownManifest().dependencies;
  return {
    name,
    private: true,
    type: 'module',
    scripts: {
      check: /* verbatim */ 'tsc && ts-play site.ts --syntax-check',
      ...scripts,
      types: /* verbatim */ 'ts-play types',
      schema:
        /* verbatim */ 'ts-play schema > inventory.schema.json && ts-play schema --vars > vars.schema.json',
    },
    dependencies: { 'ts-play': tsPlay },
    devDependencies: { '@types/node': nodeTypes, typescript },
    // npm then skips compiling their optional native code, which ts-play does not need.
    allowScripts: { 'cpu-features': false, ssh2: false },
  };
}

const TSCONFIG = {
  compilerOptions: {
    ...NODE_LANGUAGE,
    module: 'nodenext',
    strict: true,
    noEmit: true,
    allowImportingTsExtensions: true,
    skipLibCheck: true,
    types: ['node'],
  },
  include: ['*.ts', 'roles'],
};
