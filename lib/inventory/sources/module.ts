import { resolve } from 'node:path';
import { asPlayError, inputError, messageOf, PlayError } from '../../util/errors.ts';
import { orInterrupted } from '../../util/interrupt.ts';
import { newJiti } from '../../util/jiti.ts';
import { refuseBundled } from '../../util/package.ts';
import { loaderOptions } from '../../util/tsconfig/loader-options.ts';
import { tsconfigFor } from '../../util/tsconfig/read.ts';

/** Loads a TypeScript or JavaScript file. @returns its default export */
export type LoadModule = (file: string) => Promise<unknown>;

/**
 * What the function that an inventory file exports returns.
 * @param seconds how long the function may take
 * @throws PlayError `input`
 */
export async function callModule(file: string, seconds: number, load?: LoadModule): Promise<unknown> {
  const made = await (load ?? importFile)(file);
  if (typeof made !== 'function') {
    throw inputError('the inventory file exports no function', {
      where: { file },
      next: 'end it with: export default defineInventory(() => ({ all: { hosts: { web1: null } } }))',
    });
  }
  return callInventory(made as () => unknown, file, seconds);
}

/** What an inventory function returns. @param file its name in errors @throws PlayError `input` */
export async function callInventory(make: () => unknown, file: string, seconds: number): Promise<unknown> {
  const late = Promise.withResolvers<never>();
  const timer = setTimeout(() => {
    const next = `TS_PLAY_LOAD_SECONDS=${seconds * 5} allows more time`;
    late.reject(inputError(`the inventory timed out after ${seconds} s`, { where: { file }, next }));
  }, seconds * 1000);
  try {
    return await orInterrupted(Promise.race([make(), late.promise]));
  } catch (thrown) {
    const { what, ...rest } = asPlayError(thrown, 'input', {}).toTrouble();
    if (thrown instanceof PlayError) throw new PlayError({ ...rest, what, kind: 'input' }).at({ file });
    throw inputError('the inventory threw an error', {
      where: rest.where?.file === undefined ? { file } : rest.where,
      why: what,
      cause: rest.cause,
    });
  } finally {
    clearTimeout(timer);
  }
}

/** For programs without a loader of their own: Node.js itself ignores tsconfig.json. */
async function importFile(file: string): Promise<unknown> {
  const { tsconfig, problem } = await tsconfigFor(resolve(file));
  try {
    const jiti = newJiti(import.meta.url, loaderOptions(tsconfig, false));
    return (await jiti.import<{ readonly default?: unknown }>(resolve(file))).default;
  } catch (error) {
    refuseBundled();
    throw inputError('the inventory file can’t be loaded', {
      where: { file },
      why: [messageOf(error), problem].filter(Boolean).join('\n'),
      cause: error,
    });
  }
}
