// The compiler options of the type check.
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { exportedTypes, packageRoot } from '../../util/package.ts';
import { hasStandardClassFields, NODE_LANGUAGE, packageFolders } from '../../util/tsconfig/compiler.ts';
import type { Tsconfig } from '../../util/tsconfig/read.ts';

/** The options of a project that decide what a type means. Output, module format and style rules are the project's own concern. */
const INHERITED = [
  'strict',
  'strictBindCallApply',
  'strictBuiltinIteratorReturn',
  'strictFunctionTypes',
  'strictNullChecks',
  'strictPropertyInitialization',
  'noImplicitAny',
  'noImplicitThis',
  'useUnknownInCatchVariables',
  'exactOptionalPropertyTypes',
  'noUncheckedIndexedAccess',
  'noUncheckedSideEffectImports',
  'allowArbitraryExtensions',
  'allowUmdGlobalAccess',
  'customConditions',
  'moduleDetection',
  'experimentalDecorators',
  'jsx',
  'jsxFactory',
  'jsxFragmentFactory',
  'jsxImportSource',
] as const;

interface CompilerOptions {
  readonly [name: string]: unknown;
  readonly typeRoots: readonly string[];
  readonly paths: object;
}

/** The options without a tsconfig.json. */
export function defaultOptions(): CompilerOptions {
  return {
    ...NODE_LANGUAGE,
    module: 'esnext',
    moduleResolution: 'bundler',
    allowImportingTsExtensions: true,
    noEmit: true,
    strict: true,
    skipLibCheck: true,
    resolveJsonModule: true,
    // For the types of helpers in JavaScript; their code is not checked.
    allowJs: true,
    checkJs: false,
    types: ['node'],
    typeRoots: [dirname(dirname(createRequire(import.meta.url).resolve('@types/node/package.json')))],
    paths: {
      ...Object.fromEntries([...exportedTypes()].map(([name, file]) => [name, [file]])),
      // The loader reads their sources, and a clone may not have compiled them.
      'ts-play/playbooks/*': [join(packageRoot, 'playbooks', '*')],
    },
  };
}

/** The options for a project. Its code runs on ts-play's Node.js, whatever `lib` and `target` say. */
export function projectOptions({ path, options, aliases }: Tsconfig): CompilerOptions {
  const defaults = defaultOptions();
  const absolute = (given: string): string => resolve(dirname(path), given);
  const { target = 'esnext', types = [] } = options;
  const { lib = [target === 'es3' ? 'es5' : target, 'dom', 'dom.iterable', 'dom.asynciterable'] } = options;
  const { typeRoots = packageFolders(dirname(path)).map((folder) => join(folder, '@types')) } = options;
  // The compiler rejects an empty list. After a missing target, it looks for a package.
  const paths = Object.entries(aliases).map(([pattern, to]) => [pattern, to.length > 0 ? to : ['./missing']]);
  return {
    ...defaults,
    ...Object.fromEntries(INHERITED.filter((name) => name in options).map((name) => [name, options[name]])),
    // Like the loader, it also accepts `import x = require('x')`.
    module: 'preserve',
    useDefineForClassFields: hasStandardClassFields(options),
    lib: [...NODE_LANGUAGE.lib, ...lib],
    types: types.includes('*') ? ['node', '*'] : ['node'],
    typeRoots: [...typeRoots.map(absolute), ...defaults.typeRoots],
    rootDirs: options.rootDirs?.map(absolute),
    paths: { ...Object.fromEntries(paths), ...defaults.paths },
  };
}

/** The project's `types` as directives. With `typeRoots`, the option would not find the types of a package, such as `vite/client`. */
export function typeReferences({ path, options: { types = [] } }: Tsconfig): string {
  return types
    .filter((name) => name !== '*')
    .map(
      (name) => `/// <reference types="${name.startsWith('.') ? resolve(dirname(path), name) : name}" />\n`,
    )
    .join('');
}
