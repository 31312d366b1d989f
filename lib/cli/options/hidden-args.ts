import type { ExtraVars } from '../../inventory/vars/extra-vars.ts';
import { withoutTemplates } from '../../inventory/vars/templates.ts';
import type { ParametricPlaybook, Playbook } from '../../model/play.ts';
import { Redactor, withoutSecrets } from '../../util/secrets/redact.ts';

/** Names of variables whose values are never written to a disk, even if no schema calls them secret. */
const SECRET_NAME = /pass|pwd|secret|token|credential|cookie|(?:^|_)(?:pw|pin|key)$|api_?key|private_?key/i;

/** The words of a command line, with `***` for the secrets that `-e` or the playbook's own options have in plain text. */
export function hiddenArgs(
  args: readonly string[],
  playbook: Playbook | ParametricPlaybook,
  { vars }: ExtraVars,
): readonly string[] {
  const params = 'make' in playbook ? playbook.params.properties : {};
  const isSecret = (name: string) => {
    const schema = Object.hasOwn(params, name) ? params[name] : undefined;
    return (
      SECRET_NAME.test(name) || (schema !== undefined && 'format' in schema && schema.format === 'secret')
    );
  };
  const redactor = new Redactor();
  for (const value of textsOf(withoutTemplates(vars), isSecret, false)) redactor.learn(value);
  return args.map((arg) => redactor.clean(withoutSecrets(arg)));
}

/** All texts at any depth of a value whose name is secret. */
function textsOf(value: unknown, isSecret: (name: string) => boolean, hidden: boolean): readonly string[] {
  if (typeof value === 'object' && value !== null) {
    return Object.entries(value).flatMap(([name, item]) => textsOf(item, isSecret, hidden || isSecret(name)));
  }
  return hidden && (typeof value === 'string' || typeof value === 'number') ? [String(value)] : [];
}
