// jiti compiles with Babel and fixed settings. A file whose meaning depends on tsconfig.json goes through tsc first:
// one with decorators, with JSX, or with class fields that are assigned instead of defined.

import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { join } from 'node:path';
import type { TsConfigJson } from 'get-tsconfig';
import type { TransformOptions, TransformResult } from 'jiti';
import { scratchFolder } from '../files/cache-files.ts';
import { keepingErrorFields, newJiti } from '../jiti.ts';
import { hasStandardClassFields, NODE_LANGUAGE, tscScript } from './compiler.ts';
import { nodeSyntax } from './node-syntax.ts';

export type Transform = (file: TransformOptions) => TransformResult;
type EmitOptions = { readonly [Name in keyof TsConfigJson.CompilerOptions]?: unknown };

/** A node of Babel's syntax tree. Lines count from 1, columns from 0. */
interface SyntaxNode {
  readonly type: string;
  loc?: Record<'start' | 'end', { readonly line: number; readonly column: number }> | null;
}

interface Babel {
  readonly types: { traverseFast(root: SyntaxNode, visit: (node: SyntaxNode) => void): void };
}

/** The options that change what code does. */
export function emitOptions(options: TsConfigJson.CompilerOptions): EmitOptions {
  const { experimentalDecorators, jsx, jsxFactory, jsxFragmentFactory, jsxImportSource } = options;
  return {
    experimentalDecorators,
    emitDecoratorMetadata: experimentalDecorators && options.emitDecoratorMetadata,
    useDefineForClassFields: hasStandardClassFields(options),
    ...(jsx === 'react' ? { jsx, jsxFactory, jsxFragmentFactory } : { jsx: 'react-jsx', jsxImportSource }),
  };
}

/** The `transform` option of jiti. */
export function transpiler(options: EmitOptions): Transform {
  return (file) => {
    if (!file.ts || file.filename?.includes('/node_modules/')) return withBabel(file);
    const syntax = new Set<string>();
    const plain = withBabel(file, ({ type }) => syntax.add(type));
    const dependsOnOptions =
      syntax.has('Decorator') || (syntax.has('ClassProperty') && !options.useDefineForClassFields);
    // Babel can't parse JSX and `accessor`. If tsc fails too, the error of Babel is reported.
    const emitted = (plain.error || dependsOnOptions) && withTsc(file, options);
    if (!emitted) return plain;
    const result = withBabel({ ...file, source: emitted.code, ts: false }, (node) =>
      restoreLine(node, emitted.map),
    );
    return result.error ? plain : result;
  };
}

/** jiti's own transform. @param visit gets each node before it is transformed */
export function withBabel(file: TransformOptions, visit?: (node: SyntaxNode) => void): TransformResult {
  const transform = newJiti(import.meta.url, { fsCache: false }).options.transform as Transform;
  const plugin = ({ types }: Babel): object => ({
    pre: ({ ast }: { readonly ast: SyntaxNode }) => visit && types.traverseFast(ast, visit),
  });
  return keepingErrorFields(() =>
    transform({ ...file, babel: { ...file.babel, plugins: [plugin, nodeSyntax] } }),
  );
}

/** Babel prints a node on the line of its `loc`, so that stack traces have the lines of the source. */
function restoreLine(node: SyntaxNode, map: SourceMap): void {
  const entry = node.loc ? map.findEntry(node.loc.start.line - 1, node.loc.start.column) : {};
  const start = 'originalLine' in entry && { line: Number(entry.originalLine) + 1, column: 0 };
  node.loc = start ? { start, end: start } : null;
}

/** Compiles one file without a type check; undefined for a syntax error. */
function withTsc(
  { source, filename }: TransformOptions,
  options: EmitOptions,
): { readonly code: string; readonly map: SourceMap } | undefined {
  const name = filename?.endsWith('x') ? 'code.tsx' : 'code.ts';
  const compilerOptions = {
    ...options,
    ...NODE_LANGUAGE,
    module: 'preserve',
    isolatedModules: true,
    noCheck: true,
    noResolve: true,
    removeComments: true,
    sourceMap: true,
  };
  const folder = scratchFolder(false, (folder) => {
    writeFileSync(join(folder, name), source);
    writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions, files: [name] }));
  });
  try {
    const { status, stdout, stderr, error } = spawnSync(
      process.execPath,
      [tscScript(), '--pretty', 'false'],
      { cwd: folder, encoding: 'utf8' },
    );
    if (stdout?.startsWith(`${name}(`)) return undefined;
    if (status !== 0)
      throw new Error(`tsc could not compile ${filename}: ${error?.message ?? stdout + stderr}`);
    const read = (output: string): string => readFileSync(join(folder, output), 'utf8');
    return {
      code: read('code.js').replace(/\/\/# sourceMappingURL=\S+\s*$/, ''),
      map: new SourceMap(JSON.parse(read('code.js.map'))),
    };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
