import { dirname } from 'node:path';
import { renderFile } from '../../template/template.ts';
import type { Secret } from '../../util/secrets/secret.ts';
import type { Vars } from '../inventory.ts';
import { scopeWith } from './evaluation.ts';
import { readTemplate } from './local-files.ts';
import type { HostScope } from './template-scope.ts';

interface Rendered {
  readonly source: string;
  /** One more folder with the files that it names. */
  readonly folder: string;
  /** The variables that the task adds. */
  readonly vars?: object;
  readonly trimBlocks: boolean;
  readonly lstripBlocks: boolean;
}

/** The text of a template file with these variables. The files are read each time. @throws PlayError `input` */
export function renderTemplate(
  { source, folder, ...options }: Rendered,
  vars: Vars,
  host: HostScope,
): string | Secret {
  const own = dirname(source);
  // The folder of an Ansible role.
  const role = /^(.*)\/templates\//.exec(source)?.[1] ?? own;
  const scope = scopeWith(vars, { ...host, folders: [role, folder] })({ file: source });
  const dialect = { trim_blocks: options.trimBlocks, lstrip_blocks: options.lstripBlocks };
  return renderFile(readTemplate(source), scope, dialect, options.vars);
}
