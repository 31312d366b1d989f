import { existsSync } from 'node:fs';
import { mkdir, readdir, rename, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { imagesFolder } from '../../../connection/lab/paths.ts';
import { quote } from '../../../util/sh.ts';
import { allDescriptions } from '../description.ts';
import { command, removeTree } from '../machine/command.ts';
import { withLock } from '../machine/lock.ts';
import type { Say } from '../say.ts';
import { aptSources, machineAptOptions, machineMirror } from './mirror.ts';
import type { Profile } from './profile.ts';
import { imageRecipe, type Recipe, type Release, recipeKey } from './recipe.ts';

/** The suffix of the file whose modification time is the last use of an image. */
const USED = '.used';
/** How long an unused image is kept. */
const KEEP_DAYS = 30;

/** The folder of the image of a release's hosts with this profile. The image is built when it is missing. */
export async function ensureImage(release: Release, profile: Profile, say: Say): Promise<string> {
  const recipe = imageRecipe(release, profile);
  const folder = join(imagesFolder, `${release}-${recipeKey(recipe)}`);
  await markUsed(folder);
  if (existsSync(folder)) return folder;
  return withLock(
    join(imagesFolder, `${release}.lock`),
    1200,
    async () => {
      // Another lab may have built it while this one waited.
      if (existsSync(folder)) return folder;
      await removeHalfBuilt(release);
      const started = Date.now();
      say(`image ${release}: building, once (a minute or two)`);
      await build(recipe, folder);
      await removeUnused(release, folder);
      say(`image ${release}: built in ${Math.round((Date.now() - started) / 1000)} s`);
      return folder;
    },
    say,
  );
}

async function build(recipe: Recipe, folder: string): Promise<void> {
  const partial = `${folder}.partial`;
  const script = `${folder}.partial.sh`;
  await writeFile(script, recipe.finish);
  const [mirror, aptOptions] = await Promise.all([machineMirror(), machineAptOptions()]);
  await command(
    [
      'mmdebstrap',
      '--quiet',
      '--mode=root',
      '--variant=minbase',
      `--include=${recipe.packages.join(',')}`,
      // The lists of the host's own repository stay, so that it can install without asking first.
      '--skip=cleanup/apt/lists',
      // Otherwise dpkg waits for the disk after each file. One sync at the end is enough.
      '--dpkgopt=force-unsafe-io',
      ...aptOptions.map((option) => `--aptopt=${option}`),
      `--customize-hook=chroot "$1" sh -eu < ${quote(script)}`,
      recipe.release,
      partial,
      ...aptSources(mirror, recipe.release),
    ],
    { failing: `could not build the ${recipe.release} image` },
  );
  await rm(script);
  await command(['sync', '--file-system', partial]);
  await rename(partial, folder);
}

/** Removes images of the release that no lab uses, and that no new lab has used for some time. */
async function removeUnused(release: Release, current: string): Promise<void> {
  const systems = (await allDescriptions()).flatMap((lab) => [lab, ...Object.values(lab.others ?? {})]);
  const standing = new Set(systems.map(({ image }) => image));
  for (const name of await readdir(imagesFolder)) {
    const folder = join(imagesFolder, name);
    const isImage = name.startsWith(`${release}-`) && !name.endsWith(USED) && folder !== current;
    if (!isImage || standing.has(folder) || (await isUsed(folder))) continue;
    await removeTree(folder);
    await rm(`${folder}${USED}`, { force: true });
  }
}

/** When a new lab last used the image: the modification time of a file next to it. */
async function markUsed(folder: string): Promise<void> {
  await mkdir(imagesFolder, { recursive: true });
  await writeFile(`${folder}${USED}`, '');
}

async function isUsed(folder: string): Promise<boolean> {
  const stamp = await stat(`${folder}${USED}`).catch(() => undefined);
  return stamp !== undefined && Date.now() - stamp.mtimeMs < KEEP_DAYS * 24 * 3600 * 1000;
}

/** Removes the files of interrupted builds. Call it only under the lock, so that no build is running. */
async function removeHalfBuilt(release: Release): Promise<void> {
  for (const name of await readdir(imagesFolder)) {
    if (!name.startsWith(`${release}-`) || !/\.partial(\.sh)?$/.test(name)) continue;
    await removeTree(join(imagesFolder, name));
  }
}
