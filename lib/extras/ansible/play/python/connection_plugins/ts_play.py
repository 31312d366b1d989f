DOCUMENTATION = '''
name: ts_play
short_description: Reaches hosts through the run of ts-play that has started Ansible
description: The connection, the login and become are those of ts-play.
options:
  host:
    description: Like the next two options, it defines a variable for the task.
    vars:
      - name: inventory_hostname
      - name: ansible_host
      - name: ansible_ssh_host
  port:
    description: The port that the task asks for.
    vars:
      - name: ansible_port
      - name: ansible_ssh_port
    keyword:
      - name: port
  remote_user:
    description: The login that the task asks for.
    vars:
      - name: ansible_user
      - name: ansible_ssh_user
    keyword:
      - name: remote_user
  pipelining:
    description: Modules go to the stdin of Python.
    type: boolean
    default: true
  use_tty:
    description: Whether raw and script get a terminal. It is the setting of Ansible's ssh plugin.
    type: boolean
    default: true
    env: [{name: ANSIBLE_SSH_USETTY}]
    ini: [{section: ssh_connection, key: usetty}]
    vars: [{name: ansible_ssh_use_tty}]
  connection_timeout:
    description: Set by the module reboot. ts-play has its own.
'''

import base64
import multiprocessing
import os
import shlex
from typing import Any, Callable

from ansible.errors import AnsibleConnectionFailure, AnsibleError, AnsibleFileNotFound
from ansible.plugins.connection import ConnectionBase
from ts_play_become import custom_flags, has_custom_command
from ts_play_payloads import run_payload
from ts_play_socket import ask

SSH_TYPES = ('ssh', 'smart', 'paramiko', 'paramiko_ssh', 'lab')


class Connection(ConnectionBase):
    transport = 'ts_play'
    has_pipelining = True
    has_tty = False

    def attach(self, host, requested_type, is_local):
        self._host_name = host
        self._requested_type = requested_type
        self.login_vars = {}
        self.basedir = None
        self.action = None
        self.is_ssh = requested_type.split('.')[-1] in (*SSH_TYPES, 'openssh')
        self.has_native_ssh = requested_type.split('.')[-1] in ('ssh', 'smart')
        if is_local:
            # Action plugins rely on it: reboot must not restart the controller.
            self.transport = 'local'

    def update_vars(self, variables):
        variables.setdefault('ansible_connection', self._requested_type)
        super().update_vars(variables)

    def set_become_plugin(self, plugin):
        # Ansible decides who the user is, and ts-play becomes that user.
        if plugin is not None:
            build = plugin.build_become_command
            plugin.build_become_command = lambda command, shell: build(command, shell) if self._needs_own_become() else command
            plugin.require_tty = False
        super().set_become_plugin(plugin)

    def _needs_own_become(self):
        """Only Ansible's command line has become_flags and the arguments in become_exe. It can't be given a password."""
        return has_custom_command(self.become.get_option) and not self.become.get_option('become_pass')

    def _needs_login_shell(self, user):
        """sshd runs a raw command in the user's shell. For other actions and other users, Ansible selects /bin/sh."""
        return self.action == 'raw' and self._requested_type.split('.')[-1] in SSH_TYPES and user in (None, self.get_option('remote_user'))

    def _connect(self):
        self._connected = True
        return self

    def exec_command(self, cmd, in_data=None, sudoable=True):
        return self.run_cached(lambda stdin: self._execute(cmd, stdin, sudoable), in_data, sudoable and self.become)

    def run_cached(self, run: Callable[[bytes], tuple], in_data: Any, become: Any) -> tuple:
        payload = in_data.encode() if isinstance(in_data, str) else in_data or b''
        return run_payload(run, payload, '%s@%s' % (become.get_option('become_user') if become else '', self._host_name))

    def _execute(self, cmd: str, stdin: bytes, sudoable: bool) -> tuple:
        become = self.become if sudoable and self.become and not self._needs_own_become() else None
        user = become and (become.get_option('become_user') or 'root')
        answer = self._ask(
            type='exec',
            command='"${SHELL:-/bin/sh}" -c ' + shlex.quote(cmd) if self._needs_login_shell(user) else cmd,
            stdin=base64.b64encode(stdin),
            user=user,
            flags=become and custom_flags(become.get_option),
            hasTerminal=self.action in ('raw', 'script') and self.is_ssh and sudoable and not stdin and self.get_option('use_tty'),
        )
        return answer['code'], answer['stdout'].encode(), answer['stderr'].encode()

    def lock_host(self) -> None:
        """For a task that uses Ansible's own connection. Any command takes the lock."""
        self._ask(type='exec', command=':', stdin='', user=None, flags=None)

    def log_in(self, seconds: int) -> None:
        self._ask(type='login', seconds=seconds)

    def put_file(self, in_path, out_path):
        if not os.path.exists(in_path):
            raise AnsibleFileNotFound('file or module does not exist: %s' % in_path)
        self._copy('put', os.path.abspath(in_path), out_path)

    def fetch_file(self, in_path, out_path):
        self._copy('get', os.path.abspath(out_path), in_path)

    def reset(self):
        # Workers call it while they wait for a host, and then ts-play connects again by itself.
        if multiprocessing.parent_process() is None:
            ask(type='reset', host=self._host_name)

    def close(self):
        self._connected = False

    def _copy(self, direction, local, remote):
        answer = self._ask(type=direction, local=local, remote=remote)
        if answer['code'] != 0:
            raise AnsibleError("can't copy %s: %s" % (remote, answer['stderr']))

    def _ask(self, **question):
        folder = self.basedir if self.transport == 'local' else None
        answer = ask(host=self._host_name, login=self.login_vars, folder=folder, **question)
        if 'error' in answer:
            raise AnsibleConnectionFailure(answer['error'])
        if 'failure' in answer:
            raise AnsibleError(answer['failure'])
        return answer
