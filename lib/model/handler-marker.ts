// A marker is a file `ROLE--HANDLER@2.SCRIPT.STEP` with one line for each task that has notified the handler. 2 is the version
// of this form. Earlier releases wrote an empty file `ROLE--HANDLER`, which counts for every handler of that name.

import { inventoryOption } from '../util/inventory-option.ts';
import { lines, quote, type Script, sh } from '../util/sh.ts';
import type { Reply } from '../util/shell/reply.ts';
import { inMarkerFolders, MARKERS, makeMarkerFolder } from './host-state.ts';

/** The most characters of role and handler in a file name, which may have 255 in all. */
const MAX_NAME = 200;

/** The record of a pending handler on a host. */
export interface Marker {
  readonly path: string;
  /** Identifies the handler's script. */
  readonly script: string;
  /** Identifies the step of a run that has written it. */
  readonly step: string;
  /** Identify the tasks that have notified the handler. */
  readonly notifiers: readonly string[];
}

/** The markers of all handlers of a role that have one name. */
export class Markers {
  /** The path of the marker of earlier releases. */
  readonly unversioned: string;
  /** The beginning of the names of the other markers. */
  readonly prefix: string;

  constructor(role: string, handler: string) {
    const name = `${fileName(role)}--${fileName(handler)}`;
    this.unversioned = `${MARKERS}/${name}`;
    this.prefix = `${name.slice(0, MAX_NAME)}@2.`;
  }

  /** Prints `pending` for the unversioned marker, and the others for {@link readMarkers}. */
  get probe(): Script {
    return lines(
      sh`if [ -e ${this.unversioned} ] && [ -w ${MARKERS} ]; then echo pending; fi`,
      inMarkerFolders(sh`for marker in "$folder"/${this.prefix}*; do
    [ -f "$marker" ] && [ ! -L "$marker" ] || continue
    printf '%s ' "$marker"; while read -r by; do printf %s, "$by"; done <"$marker"; echo
  done`),
    );
  }

  /** Writes a marker, or adds a notifier to it. */
  write({ script, step }: Pick<Marker, 'script' | 'step'>, notifier: string): Script {
    return sh`${makeMarkerFolder}
echo ${notifier} >>"$folder"/${`${this.prefix}${script}.${step}`}`;
  }

  /** Adds a line to the existing markers. */
  append(line: string): Script {
    return inMarkerFolders(sh`for marker in "$folder"/${this.prefix}*; do
    [ ! -f "$marker" ] || [ -L "$marker" ] || grep -qxF ${line} "$marker" || echo ${line} >>"$marker"
  done`);
  }

  /** Takes back the last {@link Markers.write}. */
  withdraw({ script, step }: Pick<Marker, 'script' | 'step'>): Script {
    return sh`${makeMarkerFolder}
marker="$folder"/${`${this.prefix}${script}.${step}`}
[ ! -f "$marker" ] || sed -i '$d' "$marker"
[ -s "$marker" ] || rm -f -- "$marker"`;
  }
}

/** Parses the output of {@link Markers.probe}. */
export function readMarkers(printed: string): readonly Marker[] {
  return [...printed.matchAll(/^(\/.*@2\.(\w+)\.([\w-]+)) (.*)$/gm)].map(
    ([, path = '', script = '', step = '', by = '']) => ({ path, script, step, notifiers: by.split(',') }),
  );
}

/** The role and the handler that the file name of a marker contains. */
export function namesOf({ path }: Marker): { readonly role: string; readonly name: string } {
  const [, role = '', name = ''] = /([^/]+?)--([^/@]+)@[^/]*$/.exec(path) ?? [];
  return { role: decodedName(role), name: decodedName(name) };
}

/** Lists the pending handlers of all roles on a host. */
export const listPending = inMarkerFolders(sh`ls -A -- "$folder"`);

/** Parses the output of {@link listPending}: one `restart web (role site)` for each handler. */
export function parsePending({ stdout }: Reply): readonly string[] {
  const all = [...stdout.matchAll(/^(.+?)--([^@\n]+)/gm)].map(
    ([, role = '', handler = '']) => `${decodedName(handler)} (role ${decodedName(role)})`,
  );
  return [...new Set(all)];
}

/** Different names always give different file names. Otherwise one handler would remove the marker of another. */
export function fileName(name: string): string {
  const hex = (char: string) =>
    [...Buffer.from(char)].map((byte) => `%${byte.toString(16).padStart(2, '0')}`).join('');
  return name.replaceAll(/[^A-Za-z0-9._-]/gu, hex);
}

/** The reverse of {@link fileName}. */
export function decodedName(file: string): string {
  return file.replaceAll(/(?:%[0-9a-f]{2})+/g, (hex) =>
    Buffer.from(hex.replaceAll('%', ''), 'hex').toString(),
  );
}

/** The command that runs or drops the handler of a marker. */
export function handlersCommand(host: string, verb: 'run' | 'drop', marker: Marker): string {
  const become = marker.path.startsWith(MARKERS) ? ' -b' : '';
  return `ts-play pending-handlers ${quote(host)}${become} --${verb} ${marker.script}${inventoryOption()}`;
}
