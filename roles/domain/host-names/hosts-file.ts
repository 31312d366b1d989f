import { defineFact, type HostView, sh } from '../../../lib/index.ts';
import { joinSettings } from '../settings/rabbitmq/join.ts';

const TEMPLATES = '/etc/cloud/templates';

/** Each line as an address followed by its names. */
export type Rows = readonly (readonly string[])[];

export interface HostsFile {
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

export function writesTemplate({ setting }: HostView): boolean {
  return setting(joinSettings, 'rabbit_hosts_entries');
}

/** The template of cloud-init that gets the brokers' entries. One without rows does not exist, or the header does not name it. */
export function managedTemplate(host: HostView, file: HostsFile | undefined): HostsFile['template'] {
  return file?.template?.rows.length && writesTemplate(host) ? file.template : undefined;
}

/** The template of cloud-init after which the host's own name would not resolve to this address. */
export function misleadingTemplate(
  host: HostView,
  file: HostsFile | undefined,
  address?: string,
): string | undefined {
  if (managedTemplate(host, file)) return undefined;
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
