// Finds the optional properties that a caller of the public API cannot set to `undefined` under `exactOptionalPropertyTypes`.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { API, type Checker, SignatureKind, SymbolFlags, type Type, TypeFlags } from 'typescript/sync';
import { packageRoot } from '../../lib/util/package.ts';

/**
 * Walks the parameters of all exported functions and classes: their properties, items and entries.
 * @param skipped the names of types that are not entered
 * @param overloaded the functions whose last signature has the exact types
 * @returns paths such as `run(2).check`; a type that several parameters share has only its first path
 */
export function refusingUndefined(
  files: readonly string[],
  skipped: readonly string[],
  overloaded: readonly string[],
): readonly string[] {
  const folder = mkdtempSync(join(tmpdir(), 'ts-play-inputs-'));
  const config = join(folder, 'tsconfig.json');
  const compilerOptions = {
    strict: true,
    exactOptionalPropertyTypes: true,
    module: 'nodenext',
    lib: ['es2023'],
    types: ['node'],
    typeRoots: [join(packageRoot, 'node_modules/@types')],
  };
  writeFileSync(config, JSON.stringify({ compilerOptions, files }));
  const api = new API({ cwd: folder });
  try {
    const project = api.createSnapshot({ openProjects: [config] }).getConfiguredProject(config);
    if (!project) throw new Error(`can't open ${config}`);
    const { checker, program } = project;
    const walk = walker(checker, skipped);
    return files.flatMap((file) => {
      const source = program.getSourceFile(file);
      const module = source && checker.getSymbolAtLocation(source);
      if (!module) throw new Error(`no declarations in ${file}`);
      return checker.getExportsOfModule(module).flatMap((exported) => {
        const symbol = exported.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
        const type = symbol.flags & SymbolFlags.Value ? checker.getTypeOfSymbol(symbol) : undefined;
        return [SignatureKind.Call, SignatureKind.Construct]
          .flatMap((kind) => (type ? checker.getSignaturesOfType(type, kind) : []))
          .slice(0, overloaded.includes(exported.name) ? -1 : undefined)
          .flatMap((signature) =>
            signature
              .getParameters()
              .flatMap((each, at) => walk(checker.getTypeOfSymbol(each), `${exported.name}(${at + 1})`)),
          );
      });
    });
  } finally {
    api.close();
    rmSync(folder, { recursive: true });
  }
}

function walker(checker: Checker, skipped: readonly string[]) {
  const seen = new Set<Type>();
  const walk = (type: Type | undefined, path: string): readonly string[] => {
    if (type === undefined || seen.has(type) || path.split('.').length > 8) return [];
    seen.add(type);
    const symbol = type.getSymbol();
    if ([symbol, type.getAliasSymbol()].some((each) => each && skipped.includes(each.name))) return [];
    if (type.isUnionType()) return type.getTypes().flatMap((each) => walk(each, path));
    if (type.isTypeParameter()) return walk(checker.getBaseConstraintOfType(type), path);
    if (!type.isObjectType() && !type.isIntersectionType()) return [];
    if (type.isTypeReference() && checker.isArrayLikeType(type))
      return checker.getTypeArguments(type).flatMap((each) => walk(each, path));
    // Only a constructor makes an instance.
    if (symbol && symbol.flags & SymbolFlags.Class) return [];
    const own = checker
      .getPropertiesOfType(type)
      .filter(({ name }) => /^[a-z]/i.test(name))
      .filter(({ declarations }) => !declarations.some((each) => each.path.includes('/node_modules/')))
      .map((member) => ({ member, value: checker.getNonMissingTypeOfSymbol(member) }));
    const refusing = own.filter(
      ({ member, value }) => member.flags & SymbolFlags.Optional && !acceptsUndefined(value),
    );
    return [
      ...refusing.map(({ member }) => `${path}.${member.name}`),
      ...own.flatMap(({ member, value }) => walk(value, `${path}.${member.name}`)),
      ...checker.getIndexInfosOfType(type).flatMap(({ valueType }) => walk(valueType, `${path}.*`)),
    ];
  };
  return walk;
}

function acceptsUndefined(type: Type | undefined): boolean {
  if (type?.isUnionType()) return type.getTypes().some(acceptsUndefined);
  return ((type?.flags ?? 0) & (TypeFlags.Undefined | TypeFlags.Any | TypeFlags.Unknown)) !== 0;
}
