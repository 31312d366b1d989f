import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { API, type Checker, SignatureKind, SymbolFlags, type Type } from 'typescript/sync';
import { packageRoot } from '../../lib/util/package.ts';

/** Names, each with the words that describe it. An addition to the API only adds names and words. */
export type Surface = Record<string, readonly string[]>;

/** Begins the words of each object type in a union. Snapshots don't have it. */
export const NEXT_FORM = '|';

/**
 * The exports of declaration files, with the members and literal values of types and of the parameters of functions. `name?` is
 * a member that can be left out, `(2)` a second parameter.
 * @param modules the file of each specifier
 */
export function declared(modules: ReadonlyMap<string, string>): Surface {
  const folder = mkdtempSync(join(tmpdir(), 'ts-play-api-'));
  const config = join(folder, 'tsconfig.json');
  const typeRoots = [join(packageRoot, 'node_modules/@types')];
  const compilerOptions = { strict: true, module: 'nodenext', lib: ['es2023'], types: ['node'], typeRoots };
  writeFileSync(config, JSON.stringify({ compilerOptions, files: [...modules.values()] }));
  const api = new API({ cwd: folder });
  try {
    const project = api.createSnapshot({ openProjects: [config] }).getConfiguredProject(config);
    const surface: Surface = {};
    for (const [specifier, file] of modules) {
      const source = project?.program.getSourceFile(file);
      const module = source && project?.checker.getSymbolAtLocation(source);
      if (!project || !module) throw new Error(`no declarations for ${specifier} in ${file}`);
      const { checker } = project;
      for (const exported of checker.getExportsOfModule(module)) {
        const symbol = exported.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
        surface[`type ${specifier} ${exported.name}`] =
          symbol.flags & SymbolFlags.Type
            ? members(checker, checker.getDeclaredTypeOfSymbol(symbol))
            : parameters(checker, checker.getTypeOfSymbol(symbol));
      }
    }
    return surface;
  } finally {
    api.close();
    rmSync(folder, { recursive: true });
  }
}

function parameters(checker: Checker, type: Type | undefined): readonly string[] {
  // The variables of roles and the parameters of operations are listed from their schemas.
  if (type === undefined || checker.getPropertyOfType(type, 'definition')) return [];
  return checker
    .getSignaturesOfType(type, SignatureKind.Call)
    .flatMap((signature) =>
      signature
        .getParameters()
        .flatMap((parameter, at) =>
          ['', ...members(checker, checker.getTypeOfSymbol(parameter))].map((word) => `(${at + 1})${word}`),
        ),
    );
}

function members(checker: Checker, type: Type | undefined): readonly string[] {
  return alternatives(type).flatMap((each) => {
    if (each.isStringLiteralType()) return literals(each);
    if (!each.isObjectType() && !each.isIntersectionType()) return [];
    const words = checker
      .getPropertiesOfType(each)
      .filter(({ name }) => /^[a-z]\w*$/i.test(name))
      .filter(({ declarations }) => !declarations.some(({ path }) => path.includes('/node_modules/')))
      .flatMap((member) => [
        member.flags & SymbolFlags.Optional ? `${member.name}?` : member.name,
        ...literals(checker.getTypeOfSymbol(member)).map((value) => member.name + value),
      ]);
    return [NEXT_FORM, ...words];
  });
}

function literals(type: Type | undefined): readonly string[] {
  return alternatives(type).flatMap((each) => (each.isStringLiteralType() ? [`=${each.value}`] : []));
}

function alternatives(type: Type | undefined): readonly Type[] {
  if (type === undefined) return [];
  return type.isUnionType() ? type.getTypes() : [type];
}
