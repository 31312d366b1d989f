import { Command, Option } from 'commander';
import { inputError } from '../../util/errors.ts';
import { quote } from '../../util/sh.ts';
import type { CommandContext } from '../context.ts';
import { answersTo } from '../init/answers.ts';
import type { Project } from '../init/files.ts';
import { templateProject } from '../init/from-template.ts';
import { greetingProject } from '../init/greeting.ts';
import { writeProject } from '../init/write-project.ts';
import type { Answers, ProjectTemplate } from '../shipped.ts';

/** `ts-play init`. */
export function initCommand({ shipped }: CommandContext): Command {
  const { templates = [] } = shipped;
  const command = new Command('init')
    .argument('[folder]', 'where to create it; existing files are never overwritten', '.')
    .addOption(
      new Option('--template <name>', 'a project for shipped playbooks, instead of a small example').choices(
        templates.map(({ name }) => name),
      ),
    );
  for (const template of templates)
    for (const { name, value, description } of template.options)
      command.option(`--${name} <${value}>`, `${template.name}: ${description}`);
  return command.action(async (folder: string, flags: Answers) => {
    const project = await projectFor(flags, templates);
    const files = await writeProject(folder, project, shipped);
    const enter = folder === '.' ? [] : [`  cd ${quote(folder)}`];
    const lines = [
      ...files.map((file) => `created ${folder === '.' ? '' : `${folder.replace(/\/$/, '')}/`}${file}`),
      '',
      'Next:',
      ...enter,
      '  npm install',
      ...project.next,
    ];
    process.stdout.write(`${lines.join('\n')}\n`);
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
  const template = templates.find(({ name }) => name === wanted);
  if (template === undefined) return greetingProject(process.platform === 'linux');
  const maker = await template.load();
  return templateProject(maker.contentOf(await answersTo(template.options, given, maker)));
}
