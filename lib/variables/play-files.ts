// The `varsFiles` of a play. They are read like the files of a role.

import { resolve } from 'node:path';
import type { Play } from '../model/play.ts';
import { folderWith, type RoleSource } from '../model/role-source.ts';
import { callerFile, ownPlace } from '../util/stack.ts';
import { absolutePath, processPath } from '../util/working-directory.ts';

/** By the list of absolute paths, which all copies of a play share. */
const sources = new WeakMap<object, RoleSource>();

/** The play with absolute paths in `varsFiles`. @param origin its stack has the file that defines the play */
export function withAbsoluteVarsFiles(play: Play, origin: Error | undefined, playbookFolder?: string): Play {
  if (play.varsFiles === undefined) return play;
  const choices = [play.varsFiles].flat().map((each) => [each].flat());
  const file = origin && callerFile(origin);
  const folder = file ? folderWith(choices.flat(), file) : (playbookFolder ?? processPath('.'));
  const absolute = (path: string) =>
    resolve(
      folder,
      path.replace(/^\{\{ *playbook_dir *\}\}/, () => absolutePath(playbookFolder ?? folder)),
    );
  const varsFiles = choices.map((choice) => choice.map((path) => path && absolute(path)));
  sources.set(varsFiles, {
    kind: 'play',
    name: `"${play.name}"`,
    place: (origin && ownPlace(origin)) ?? {},
    folder,
    files: { defaults: [], vars: varsFiles },
    hasPrefix: false,
  });
  return { ...play, varsFiles };
}

/** The files of a play that {@link withAbsoluteVarsFiles} has returned. */
export function playFiles({ varsFiles }: Pick<Play, 'varsFiles'>): RoleSource | undefined {
  return typeof varsFiles === 'object' ? sources.get(varsFiles) : undefined;
}
