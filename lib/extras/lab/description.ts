import { readdir, readFile, rename, writeFile } from 'node:fs/promises';
import { requireLabAccess } from '../../connection/lab/access.ts';
import { notUp } from '../../connection/lab/endpoint.ts';
import { hostNames } from '../../connection/lab/names.ts';
import { type LabPaths, labPaths, labsFolder } from '../../connection/lab/paths.ts';
import type { Profile } from './image/profile.ts';
import type { Release } from './image/recipe.ts';

/** The content of a lab's lab.json. */
export interface Description {
  readonly release: Release;
  /** The image of its hosts; it stays the same when the recipe changes. */
  readonly image: string;
  /** What its hosts have installed. Missing in labs of versions that knew no profiles. */
  readonly profile?: Profile;
  /** How many hosts it has. */
  readonly hosts: number;
  /** The hosts that were added with another release, by name. */
  readonly others?: Readonly<Record<string, System>>;
}

/** What a host boots. */
export type System = Pick<Description, 'release' | 'image'>;

/** The release and image of one of the lab's hosts. */
export function systemOf(description: Description, host: string): System {
  return description.others?.[host] ?? description;
}

/** The lab's description; `undefined` when the lab does not exist. */
export async function readDescription(lab: LabPaths): Promise<Description | undefined> {
  const text = await readFile(lab.description, 'utf8').catch(() => undefined);
  return text === undefined ? undefined : JSON.parse(text);
}

/** The descriptions of all labs on this machine. */
export async function allDescriptions(): Promise<Description[]> {
  const names = await readdir(labsFolder).catch(() => []);
  const found = await Promise.all(names.map((name) => readDescription(labPaths(name))));
  return found.filter((description) => description !== undefined);
}

export async function writeDescription(lab: LabPaths, description: Description): Promise<void> {
  await writeFile(`${lab.description}.new`, `${JSON.stringify(description, undefined, 2)}\n`);
  await rename(`${lab.description}.new`, lab.description);
}

/** A lab that exists. */
export interface Lab extends Description {
  readonly paths: LabPaths;
  readonly names: readonly string[];
}

/** @throws PlayError when no such lab is up. */
export async function existingLab(name: string): Promise<Lab> {
  requireLabAccess();
  const paths = labPaths(name);
  const description = await readDescription(paths);
  if (description === undefined) throw notUp(name, 'input');
  return { ...description, paths, names: hostNames(description.hosts) };
}
