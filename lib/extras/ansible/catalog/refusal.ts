import { inputError, type PlayError } from '../../../util/errors.ts';
import { nearest } from '../../../util/text/nearest.ts';
import { forModule } from '../../../validation/mistakes/ansible-names.ts';
import type { Problem } from './module.ts';

/** What stands for the action plugins that `forModule` does not know, because we have the same name or none. */
const OURS: Readonly<Record<string, string>> = {
  command: 'write command({ run: sh`…`, creates }) or action({ title, run: sh`…` })',
  template: 'write template({ path, source })',
  service: "write service({ name, state: 'started', enabled: true })",
  reboot: 'write reboot({ … })',
  debug: "write debug('…')",
  fail: "write condition && fail('…')",
  assemble: 'write file({ path, content }) with the joined parts',
  include_vars: 'put the file into group_vars, or pass it with -e @FILE',
  wait_for_connection:
    'remove it, and use waitForLogin (--wait-for-login SECONDS) for a new host, or reboot() for a restart',
};

/** The error for a name that is no module for hosts. @param asked the name as it was written */
export function refusal(asked: string, { problem, name, known = [], message }: Problem): PlayError {
  const short = name.slice(name.lastIndexOf('.') + 1);
  const inRole = 'put the task into an Ansible role, and run the role with ansibleRole';
  const collection = name.split('.').slice(0, 2).join('.');
  const redirect = name === asked ? undefined : `it redirects to ${name}`;
  switch (problem) {
    case 'collection':
      return inputError(`the collection ${collection} of the module ${asked} is not installed`, {
        why: redirect,
        next: `ansible-galaxy collection install ${collection}`,
      });
    case 'unknown': {
      const prefix = name.slice(0, -short.length);
      const meant = nearest(
        short,
        known.map((each) => each.slice(prefix.length)),
      );
      const list = `ansible-doc --list${prefix === '' ? '' : ` ${collection}`}`;
      return inputError(`Ansible has no module ${asked}`, {
        why: redirect,
        next: meant === undefined ? `see its modules: ${list}` : `did you mean "${prefix}${meant}"?`,
      });
    }
    case 'action':
      return inputError(`${asked} is an action plugin, not a module that runs on a host`, {
        why: 'it does its work inside ansible-playbook',
        next: (Object.hasOwn(OURS, short) ? OURS[short] : forModule(short)) ?? inRole,
      });
    case 'device':
      return inputError(`the module ${asked} needs a connection to a device or an API`, {
        why: 'ts-play has no connection such as network_cli, netconf or httpapi',
        next: 'keep this task in ansible-playbook',
      });
    case 'powershell':
      return inputError(`the module ${asked} is written in PowerShell`, {
        why: 'ts-play manages no Windows hosts',
        next: 'keep this task in ansible-playbook',
      });
    case 'foreign':
      return inputError(`the module ${asked} is not written in Python with AnsibleModule`, { next: inRole });
    case 'error':
      return inputError(`Ansible can't load the module ${asked}`, {
        why: message,
        next: `try it: ansible-doc ${asked}`,
      });
  }
}
