import { defineFact, sh } from '../../../lib/index.ts';

const TEMPLATES = '/etc/cloud/templates';

/** Each line as an address followed by its names. */
export type Rows = readonly (readonly string[])[];

interface HostsFile {
  readonly rows: Rows;
  /** The template from which cloud-init rewrites the file at every boot, if it does. */
  readonly template?: { readonly path: string; readonly rows: Rows };
}

/** Reads /etc/hosts. The header of a file from cloud-init names the setting and the template. */
export const askHostsFile = defineFact<HostsFile>({
  name: 'entries of /etc/hosts',
  script: sh`cat /etc/hosts
if [ -d ${TEMPLATES} ]; then echo; grep -sH '^[0-9a-fA-F]' ${TEMPLATES}/hosts.*tmpl; fi`,
  parse({ stdout }) {
    const all = stdout.split('\n');
    const rows = all.filter((line) => !line.startsWith(TEMPLATES)).map(wordsOf);
    if (!/^#.*manage_etc_hosts/m.test(stdout)) return { rows };
    const path = /^#.* (\/\S+\.tmpl)/m.exec(stdout)?.[1] ?? `${TEMPLATES}/hosts.*.tmpl`;
    const inTemplate = all.filter((line) => line.startsWith(`${path}:`));
    return { rows, template: { path, rows: inTemplate.map((line) => wordsOf(line.slice(path.length + 1))) } };
  },
});

/** The template of cloud-init after which the host's own name would not resolve to this address. */
export function misleadingTemplate(file: HostsFile | undefined, address?: string): string | undefined {
  return file?.template?.rows[0]?.[0] === address ? undefined : file?.template?.path;
}

function wordsOf(line: string): readonly string[] {
  return line.replace(/#.*/, '').trim().split(/\s+/);
}

/** A warning for each host that would lose some of these entries at its next boot. @param files by host */
export function cloudInitWarnings(
  files: ReadonlyMap<string, HostsFile>,
  entries: readonly { readonly address: string; readonly hostname: string }[],
): readonly string[] {
  return [...files].flatMap(([host, { template }]) => {
    if (template === undefined) return [];
    const lost = entries
      .filter(
        ({ address, hostname }) => !template.rows.some((row) => row[0] === address && row.includes(hostname)),
      )
      .map(({ address, hostname }) => `"${address} ${hostname}"`);
    if (lost.length === 0) return [];
    return `${host}: cloud-init rewrites /etc/hosts at every boot (manage_etc_hosts), and without DNS the broker then finds no peer: add the lines ${lost.join(', ')} to ${template.path}; or set manage_etc_hosts: false and remove cloud-init's comment from /etc/hosts`;
  });
}
