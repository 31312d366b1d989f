import { Command, Option } from 'commander';
import { parseInventory } from '../../inventory/load.ts';
import { EXIT } from '../../model/results/exit-code.ts';
import { inputError } from '../../util/errors.ts';
import { quote } from '../../util/sh.ts';
import type { CommandContext } from '../context.ts';
import { ansibleRepository } from '../init/ansible-repository.ts';
import { answersTo, canAsk } from '../init/answers.ts';
import { COPIED_TEMPLATES } from '../init/copied-templates.ts';
import { FIRST_COMMANDS, type Project } from '../init/files.ts';
import { greetingProject } from '../init/greeting.ts';
import { joinRepository } from '../init/join.ts';
import { withVault } from '../init/vault.ts';
import { writeProject } from '../init/write-project.ts';
import { ask, writeErr } from '../process/terminal.ts';
import { modeline } from '../schema/modeline.ts';
import type { Answers, ProjectTemplate, TemplateContent } from '../shipped.ts';

const TRUST = `Compare them with what each host prints for: ssh-keygen -lf /etc/ssh/ssh_host_TYPE_key.pub
Trust these keys? (y)es, (N)o: `;

interface KeyFlags {
  readonly acceptNew?: true;
  readonly hostKeys: boolean;
}

/** `ts-play init`. */
export function initCommand({ shipped, exit }: CommandContext): Command {
  const { templates = [] } = shipped;
  const command = new Command('init')
    .argument('[directory]', 'where to create it, or an Ansible repository; no file is overwritten', '.')
    .addOption(
      new Option('--template <name>', 'a complete project, instead of a small example').choices([
        ...Object.keys(COPIED_TEMPLATES),
        ...templates.map(({ name }) => name),
      ]),
    );
  for (const template of templates)
    for (const { name, value, description } of template.options)
      command.option(`--${name} <${value}>`, `${template.name}: ${description}`);
  command
    .option('--accept-new', "save the keys of a template's new hosts without prompting")
    .option('--no-host-keys', "don't contact a template's hosts to read their host keys");
  return command.action(async (folder: string, flags: Answers & KeyFlags) => {
    const { acceptNew, hostKeys, ...answers } = flags;
    if (acceptNew && !hostKeys)
      throw inputError('--accept-new and --no-host-keys contradict each other', { next: 'use one of them' });
    if (acceptNew && !templates.some(({ name }) => name === answers['template']))
      throw inputError('--accept-new needs the hosts of a template', {
        next: 'omit it, write your hosts into inventory.yml, and run: ts-play ping all --accept-new',
      });
    const repository = ansibleRepository(folder);
    const hasTemplate = answers['template'] !== undefined;
    if (hasTemplate && Object.values(repository ?? {}).flat().length > 0)
      throw inputError('a template would replace the inventory of this Ansible repository', {
        next: `omit --template, or use another directory: ts-play init my-site --template ${answers['template']}`,
      });
    const project = await projectFor(answers, templates);
    const prefix = folder === '.' ? '' : `${folder.replace(/\/$/, '')}/`;
    const report = (file: string, verb = 'created') => process.stdout.write(`${verb} ${prefix}${file}\n`);
    const joined = repository && !hasTemplate ? await joinRepository(folder, repository, report) : undefined;
    if (joined === undefined) for (const file of await writeProject(folder, project)) report(file);
    if (project.inventory !== undefined && hostKeys && (acceptNew || canAsk())) {
      const isComplete = await offerKeys(project.inventory, acceptNew === true);
      if (acceptNew && !isComplete) exit(EXIT.unreachable);
    }
    const enter = folder === '.' ? [] : [`  cd ${quote(folder)}`];
    const next = joined ?? ['  npm install', ...project.next];
    process.stdout.write(`${['', 'Next:', ...enter, ...next].join('\n')}\n`);
  });
}

/** @returns whether the keys of all hosts are known now */
async function offerKeys(inventory: string, isAccepted: boolean): Promise<boolean> {
  // Imported late, because it loads the SSH library.
  const { offerHostKeys } = await import('../init/host-keys.ts');
  writeErr('\nReading the host keys …\n');
  return offerHostKeys(parseInventory(inventory, 'inventory.yml'), {
    say: (text) => writeErr(`${text}\n`),
    isTrusted: async () => isAccepted || /^y(es)?$/i.test((await ask(TRUST)).trim()),
  });
}

async function projectFor(
  { template: wanted, ...given }: Answers,
  templates: readonly ProjectTemplate[],
): Promise<Project> {
  for (const { name, options } of templates) {
    const stray = name === wanted ? undefined : options.find((option) => option.name in given);
    if (stray)
      throw inputError(`--${stray.name} is an option of the template ${name}`, {
        next: `add --template ${name}`,
      });
  }
  const copy = COPIED_TEMPLATES[wanted ?? ''];
  if (copy) return copy();
  const template = templates.find(({ name }) => name === wanted);
  if (template === undefined) return greetingProject(process.platform === 'linux');
  const maker = await template.load();
  return templateProject(maker.contentOf(await answersTo(template.options, given, maker)));
}

/** The project of a template. Its passwords are in a vault with a new key. */
function templateProject({ inventory, playbook, passwords }: TemplateContent): Project {
  const text = `${modeline('inventory.schema.json')}\n${inventory}`;
  const project = {
    files: { 'inventory.yml': text, 'site.ts': playbook },
    inventory: text,
    scripts: { lint: /* verbatim */ 'ts-play lint site.ts' },
    next: FIRST_COMMANDS,
  };
  return withVault(project, passwords);
}
