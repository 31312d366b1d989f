// What the core uses of the Ansible bridge. Each part is loaded on first use.

export const loadAnsibleCommand = async () => (await import('./commands/ansible.ts')).ansibleCommand;
export const loadInstalledModules = async () => (await import('./commands/completion.ts')).installedModules;
export const loadAddedModules = async () => (await import('./commands/completion.ts')).addedModules;
export const loadYamlPlaceholder = async () => (await import('./play/ansible-playbook.ts')).placeholderOf;
export const loadStaleModules = async () => (await import('./types/types-text.ts')).staleModules;
export const loadExternalPlays = async () => (await import('./run/external-playbooks.ts')).withExternalPlays;
