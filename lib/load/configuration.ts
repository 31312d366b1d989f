import { dirname, extname, resolve } from 'node:path';
import { type AnsibleSettings, readAnsibleConfig } from '../inventory/ansible-cfg/config.ts';
import { shortPath } from '../inventory/ansible-cfg/reader.ts';
import { isHostList } from '../inventory/sources/host-list.ts';
import { readInput } from '../inventory/sources/read-input.ts';
import { readYaml } from '../inventory/yaml/yaml-file.ts';
import type { ProjectConfig } from '../model/config.ts';
import { withTrait } from '../run/option-table.ts';
import { inputError } from '../util/errors.ts';
import { findConfig } from '../util/files/find-config.ts';
import { expandHome } from '../util/files/home.ts';
import { isUntrusted } from '../util/files/untrusted.ts';
import { absolutePath } from '../util/working-directory.ts';
import { loadCode } from './load-code.ts';
import { checkedSettings, settingsIn } from './settings.ts';

/** The settings for a folder: the environment overrides the configuration file, which overrides `ansible.cfg`. @throws PlayError `input` */
export async function projectSettings(
  start: string,
): Promise<ProjectConfig & Omit<AnsibleSettings, keyof ProjectConfig>> {
  return { ...readAnsibleConfig().settings, ...(await fileSettings(start)), ...settingsIn(process.env) };
}

async function fileSettings(start: string): Promise<ProjectConfig> {
  const file = findConfig(absolutePath(start));
  if (file === undefined) return {};
  refuseUntrusted(file);
  const settings =
    extname(file) === '.json'
      ? await jsonSettings(file)
      : checkedSettings(await loadCode(file, 'configuration'), () => ({ file }));
  return inFolder(settings, dirname(file));
}

/** JSON is YAML, whose reader knows the places. */
async function jsonSettings(file: string): Promise<ProjectConfig> {
  const yaml = readYaml(await readInput(file, 'configuration'), file);
  const places = new Map(yaml.entries(yaml.data).map(({ key, place }) => [key, place]));
  return checkedSettings(yaml.data, (name) => places.get(name) ?? yaml.place);
}

/** In a folder such as /tmp, another user could have written the file, and its code would run. */
function refuseUntrusted(file: string): void {
  if (!isUntrusted(file)) return;
  throw inputError('the configuration file belongs to another user', {
    where: { file },
    why: 'its directory is world-writable, and its code would run with your privileges',
    next: 'remove the file, or make it yours with chown',
  });
}

/** The settings with paths that start in the folder of the file. */
function inFolder(settings: ProjectConfig, folder: string): ProjectConfig {
  const path = (given: string) => shortPath(resolve(folder, expandHome(given)));
  const moved = (name: string, value: unknown): unknown => {
    const texts = [value].flat().map(String);
    if (name === 'inventory') return texts.map((each) => (isHostList(each) ? each : path(each)));
    if (name === 'vaultId') return texts.map((id) => vaultIdIn(id, path));
    return Array.isArray(value) ? texts.map(path) : typeof value === 'string' ? path(value) : value;
  };
  const paths = withTrait('path', settings).map(([name, value]) => [name, moved(name, value)]);
  return { ...settings, ...Object.fromEntries(paths) };
}

/** `NAME@FILE` with the path of the file; `NAME@prompt` stays as it is. */
function vaultIdIn(id: string, path: (given: string) => string): string {
  const at = id.lastIndexOf('@');
  const source = id.slice(at + 1);
  return source === 'prompt' ? id : `${id.slice(0, at + 1)}${path(source)}`;
}
