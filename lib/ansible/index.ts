/** `ts-play/ansible`: the modules and roles of the Ansible that is installed on the controller. */

/**
 * The arguments and results of modules by name, each as `{ args, result }`. The files of `ts-play ansible add` extend it.
 */
// biome-ignore lint/suspicious/noEmptyInterface: generated files add its members
export interface AnsibleModules {}
