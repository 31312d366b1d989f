// A program that installs the tools, the image and the sources for a new lab: prepare PROFILE.
import { asPlayError, formatError } from '../../util/errors.ts';
import { ensureImage } from './image/image.ts';
import { readProfile } from './image/profile.ts';
import { DEFAULT_RELEASE } from './image/recipe.ts';
import { ensureSources } from './image/sources.ts';
import { prepareMachine } from './machine/machine.ts';

const say = (text: string) => void process.stderr.write(`${text}\n`);

try {
  const profile = await readProfile(process.argv[2] ?? '');
  await prepareMachine(say);
  await Promise.all([ensureImage(DEFAULT_RELEASE, profile, say), ensureSources(profile.sources, say)]);
} catch (thrown) {
  say(formatError(asPlayError(thrown, 'failed')));
  process.exitCode = 1;
}
