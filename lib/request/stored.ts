import { parseArgs } from 'node:util';
import type { Vars } from '../inventory/inventory.ts';
import { checkRequest, fieldsIn, storedRequest } from '../job/check-request.ts';
import { namesPasswords } from '../job/options.ts';
import type { RunStart } from '../model/results/recorded-run.ts';
import type { RunRequest } from '../model/results/run-request.ts';
import { inputError, messageOf } from '../util/errors.ts';
import { withoutUndefined } from '../util/with-undefined.ts';

/** The options of the releases that stored only their command line. `=` marks those with a value. This list never changes. */
const RELEASED = `i,inventory= l,limit= role= t,tags= skip-tags= C,check start-at-task= resume= D,diff e,extra-vars= f,forks= u,user=
  private-key= k,ask-pass b,become become-user= become-method= K,ask-become-pass wait follow no-write accept-new v,verbose output= report=
  junit= o,out= vault-id= vault-password-file= vault-pass-file= J,ask-vault-pass ask-vault-password`;

/**
 * The request of a journal or of a plan, with changes. Variables are added to those that it has.
 * @throws PlayError `input`
 */
export function requestOf(start: RunStart, changes: Partial<RunRequest> = {}): RunRequest {
  const stored = storedRequest(start.request ?? requestInArgs(start));
  const { playbook } = stored;
  checkRequest({ playbook, ...changes });
  const { vaultId: _id, vaultPasswordFile: _file, askVaultPass: _ask, ...withoutVault } = stored;
  return {
    ...(namesPasswords(changes) ? withoutVault : stored),
    ...(stored.ownInventory && changes.inventory !== undefined && { ownInventory: false }),
    ...fieldsIn({
      ...changes,
      extraVars: [...(stored.extraVars ?? []), ...(changes.extraVars ?? [])],
      vars: changes.vars && { ...stored.vars, ...withoutUndefined<Vars>(changes.vars) },
    }),
  };
}

function requestInArgs({ args, playbook }: RunStart): RunRequest {
  const given = optionsIn(args);
  const all = (...names: readonly string[]) => names.flatMap((name) => given[name] ?? []).map(String);
  const tags = (name: string) =>
    all(name)
      .flatMap((each) => each.split(',').map((tag) => tag.trim()))
      .filter(Boolean);
  const last = Object.entries(given).map(([name, values]) => [
    name.replaceAll(/-./g, (part) => part.slice(1).toUpperCase()),
    [values].flat().at(-1),
  ]);
  return {
    playbook,
    ...fieldsIn({
      ...Object.fromEntries(last),
      inventory: all('inventory'),
      extraVars: all('extra-vars'),
      redacted: all('extra-vars').some((text) => text.includes('***')),
      roles: all('role'),
      tags: tags('tags'),
      skipTags: tags('skip-tags'),
      forks: all('forks').map(Number).at(-1),
      write: all('no-write').length === 0,
      vaultId: all('vault-id'),
      vaultPasswordFile: all('vault-password-file', 'vault-pass-file'),
      askVaultPass: all('ask-vault-pass', 'ask-vault-password').length > 0,
    }),
  };
}

function optionsIn(args: readonly string[]): Readonly<Record<string, (string | boolean)[] | undefined>> {
  const options = [...RELEASED.matchAll(/(?:(\w),)?([\w-]+)(=?)/g)].map(
    ([, short, long = '', value]) =>
      [long, { type: value ? 'string' : 'boolean', multiple: true, ...(short && { short }) }] as const,
  );
  try {
    return parseArgs({ args: [...args], options: Object.fromEntries(options), allowPositionals: true })
      .values;
  } catch (thrown) {
    // Such as --step, and parameters of the playbook.
    throw inputError('the stored command line has an option that only ts-play resume can repeat', {
      why: messageOf(thrown),
    });
  }
}

/** Where a run on Temporal took place. Earlier releases stored this only in the command line. */
export function temporalOf({ temporal, args }: RunStart): RunStart['temporal'] {
  const words = args.flatMap((word) => /^(--[\w-]+)=(.*)$/s.exec(word)?.slice(1) ?? word);
  const [address, namespace, queue] = ['--temporal', '--namespace', '--queue'].map((flag) =>
    words.findLast((_, index) => words[index - 1] === flag),
  );
  return temporal ?? (address === undefined ? undefined : { address, namespace, queue });
}
