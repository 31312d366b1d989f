// The type check with the settings and the ambient types of a project.
import { readFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { TYPES_FILE } from '../../features/types/types-file.ts';
import { MODULE_TYPES_FILE } from '../../util/ansible-program.ts';
import { packageFolders } from '../../util/tsconfig/compiler.ts';
import type { Tsconfig } from '../../util/tsconfig/read.ts';
import { projectOptions, typeReferences } from './options.ts';
import { type Compiled, compile, runTsc } from './run.ts';

/** A syntax error in a JSON file. get-tsconfig skips what it can't parse. */
const JSON_ERROR = /^(.+\.json)\((\d+),(\d+)\): error TS1\d{3}: (.*)$/m;
/** An error in the settings: it has no place, or one in the temporary files. */
const OPTION_ERROR = /^(?:.+\/tsconfig\.(?:json|types\.ts)\(\d+,\d+\): )?error TS\d+: (.*)$/m;

/** Checks files. @returns the output of the compiler, or a sentence that says why the settings are unusable */
export async function compileInProject(
  files: readonly string[],
  tsconfig: Tsconfig,
  folder: string,
): Promise<Compiled | string> {
  const unusable = `${tsconfig.path} is not used for the type check`;
  // Other errors don't matter here: they are about options that TypeScript 7 has removed, or about unrelated files.
  const included = await runTsc(['-p', tsconfig.path, '--listFilesOnly', '--noResolve', '--noLib']);
  const [, file, line, column, syntax] = JSON_ERROR.exec(included.errors) ?? [];
  if (file !== undefined && !included.files.includes(`/${file}`))
    return `${unusable}: /${file}:${line}:${column}: ${syntax}`;
  const compiled = await compile(
    {
      compilerOptions: projectOptions(tsconfig),
      files: [...new Set([...files, ...included.files.filter(isAmbient)])],
    },
    folder,
    packageFolders(dirname(tsconfig.path)),
    typeReferences(tsconfig),
  );
  const [, option] = OPTION_ERROR.exec(compiled.errors) ?? [];
  return option === undefined ? compiled : `${unusable}: ${option}`;
}

/** Whether a file can declare types that other files use without an import. */
function isAmbient(file: string): boolean {
  // The check gets the current version of these files.
  if ([TYPES_FILE, MODULE_TYPES_FILE].includes(basename(file)) || !/\.[cm]?tsx?$/.test(file)) return false;
  if (/\.d\.[cm]?ts$/.test(file)) return true;
  const text = readFileSync(file, 'utf8');
  const isModule = /^(?:import|export)\b/m.test(text);
  return (isModule ? /^\s*declare (?:global|module)\b/m : /^(?:declare|interface|namespace|type) /m).test(
    text,
  );
}
