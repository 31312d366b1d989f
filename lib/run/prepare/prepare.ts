import type { Vars } from '../../inventory/inventory.ts';
import { maskLoadedValues } from '../../inventory/vars/decrypted-strings.ts';
import { noExtraVars, withExtraVars } from '../../inventory/vars/extra-vars.ts';
import { withoutTemplates } from '../../inventory/vars/templates.ts';
import { renewed } from '../../model/flow/renewal.ts';
import type { ParametricPlaybook, Playbook } from '../../model/play.ts';
import { inputError } from '../../util/errors.ts';
import { Mistakes, validateAll } from '../../util/mistakes.ts';
import { plainValues } from '../../util/secrets/plain-values.ts';
import { runRedactor } from '../../util/secrets/redact.ts';
import { redactConsole } from '../../util/secrets/redacted-console.ts';
import { secretsIn } from '../../util/secrets/secret.ts';
import { loadSecrets } from '../../util/secrets/slow-secrets.ts';
import { checkOptions } from '../../util/shapes/check-options.ts';
import { OPTION_SHAPES } from '../../util/shapes/option-shapes.ts';
import { secretArguments } from '../../util/shell/secret-arguments.ts';
import type { WithUndefined } from '../../util/with-undefined.ts';
import { ruleMode } from '../../validation/rules/read-rules.ts';
import { strictError } from '../../validation/rules/strict.ts';
import { isFatal } from '../../validation/rules/warning-codes.ts';
import { UnsetSecret } from '../../validation/schema/unset-secret.ts';
import { declaredVars } from '../../variables/file-vars.ts';
import { refuseUnknownExtraVars } from '../../variables/play-vars.ts';
import { inheritPasswords, useRunPasswords } from '../../vault/current.ts';
import type { Features } from '../feature.ts';
import type { RunOptions } from '../options.ts';
import type { PreparedRun, RunInput } from './check-input.ts';
import { checkInput } from './check-input.ts';
import { loadUsedSecrets, staticTasks } from './load-secrets.ts';
import { makePlaybook } from './make.ts';
import { openText } from './open-text.ts';
import { allowedAnywhere, checkPlaybookOptions } from './playbook-options.ts';
import { withTypedTexts } from './text-types.ts';
import { Warnings } from './warnings.ts';
import { workOf } from './work.ts';

/** Performs the checks that need no host. Runs, plans, lint, syntax check and lists all begin here. */
export async function prepareWith(
  features: Features,
  requested: Playbook | ParametricPlaybook,
  asked: RunOptions,
  {
    isChecked = false,
    purpose = asked.syntaxCheck ? 'check' : 'run',
    cleanup,
  }: WithUndefined<Partial<Pick<RunInput, 'isChecked' | 'purpose' | 'cleanup'>>>,
): Promise<PreparedRun> {
  const isList = purpose === 'hosts' || purpose === 'tasks';
  checkOptions(asked, 'a run', OPTION_SHAPES.RunOptions);
  if (typeof requested !== 'object' || requested === null)
    throw inputError('the playbook must be the result of definePlaybook', {
      next: "to run a file, use runRequest of 'ts-play/project'",
    });
  if (asked.vault) await useRunPasswords(asked.vault);
  inheritPasswords(asked.inventory.groups);
  plainValues().beforeUse = redactConsole;
  maskLoadedValues(asked.inventory.groups);
  runRedactor().openText = () => openText(requested, asked.inventory);
  await loadSecrets([asked.password, asked.becomePassword]);
  const { playbook: written, options: untyped } = await makePlaybook(
    requested,
    asked.drift ? { ...asked, check: true } : asked,
  );
  ruleMode().isList = isList;
  const warnings = new Warnings();
  const warn = warnings.add;
  const own = checkPlaybookOptions(written, warn, untyped.inventory.playbookFolder);
  const allowed = allowedAnywhere(own);
  const given = withTypedTexts(untyped, own);
  if (!isList && isFatal('secret-argument', allowed))
    secretArguments.ofRun().refuse = (text) => {
      throw strictError(text, 'secret-argument');
    };
  const extra = given.extraVars ?? noExtraVars;
  const input = {
    requested,
    givenInventory: asked.inventory,
    playbook: own,
    options: given,
    mistakes: new Mistakes(),
    warnings,
    isChecked,
    purpose,
    cleanup,
  };
  const checked = await features.prepare(input, async (final) => {
    final.mistakes.attempt(() => refuseUnknownExtraVars(requested, final.playbook, given.inventory, extra));
    // An inventory that only another program has read stays as it is.
    const { inventory } = final.options;
    const options = {
      ...final.options,
      inventory: inventory === given.inventory ? withExtraVars(inventory, extra.vars) : inventory,
    };
    await loadUsedSecrets(final.playbook, options);
    return checkInput({ ...final, options }, features);
  });
  const { playbook, options } = checked;
  if (options.check && playbook.plays.some(workOf))
    throw inputError('this ad hoc command has no check mode', { next: 'remove the option check' });
  // Also those of plays that are left out: a host may print their secrets.
  validateAll(staticTasks(playbook).map((task) => () => renewed(task)));
  const vars = checked.plays.flatMap(({ roles }) =>
    roles.flatMap((role) =>
      [...role.vars.values()]
        .map(declaredVars)
        .map((each) => (role.usesFacts ? withoutTemplates(each as Vars) : each)),
    ),
  );
  for (const secret of secretsIn([vars, options.password]))
    if (!(secret instanceof UnsetSecret)) runRedactor().add(secret);
  if (!isList) warnings.refuseRules();
  return { ...checked, extra, warnings };
}
