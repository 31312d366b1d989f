DOCUMENTATION = '''
name: ts_play
short_description: Reaches hosts through the run of ts-play that has started Ansible
description: The connection, the login and become are those of ts-play.
options:
  ts_play_host:
    description: The name of the host in the inventory.
    vars:
      - name: ts_play_host
  ts_play_address:
    description: The address that the task asks for.
    vars:
      - name: ansible_host
  remote_user:
    description: The login that the task asks for.
    vars:
      - name: ansible_user
    keyword:
      - name: remote_user
  pipelining:
    description: Modules go to the stdin of Python.
    type: boolean
    default: true
  connection_timeout:
    description: Set by the module reboot. ts-play has its own.
'''

import base64
import multiprocessing
import os
import sys

from ansible.errors import AnsibleConnectionFailure, AnsibleError, AnsibleFileNotFound
from ansible.plugins.connection import ConnectionBase

sys.path.append(os.environ['TS_PLAY_ROLE_FOLDER'])
from ts_play_socket import ask

USUAL_FLAGS = (None, '', '-H -S -n')


class Connection(ConnectionBase):
    transport = 'ts_play'
    has_pipelining = True
    has_tty = False

    def set_become_plugin(self, plugin):
        # Ansible decides who the user is, and ts-play becomes that user.
        if plugin is not None:
            plugin.build_become_command = lambda command, shell: command
            plugin.require_tty = False
        super().set_become_plugin(plugin)

    def _connect(self):
        self._connected = True
        return self

    def exec_command(self, cmd, in_data=None, sudoable=True):
        become = self.become if sudoable else None
        flags = become and become.get_option('become_flags')
        answer = self._ask(
            type='exec',
            command=cmd,
            stdin=base64.b64encode(in_data.encode() if isinstance(in_data, str) else in_data or b''),
            user=become and (become.get_option('become_user') or 'root'),
            flags=None if flags in USUAL_FLAGS else flags,
            login=self.get_option('remote_user'),
        )
        return answer['code'], answer['stdout'].encode(), answer['stderr'].encode()

    def put_file(self, in_path, out_path):
        if not os.path.exists(in_path):
            raise AnsibleFileNotFound('file or module does not exist: %s' % in_path)
        self._copy('put', os.path.abspath(in_path), out_path)

    def fetch_file(self, in_path, out_path):
        self._copy('get', os.path.abspath(out_path), in_path)

    def reset(self):
        # Workers call it while they wait for a host, and then ts-play connects again by itself.
        if multiprocessing.parent_process() is None:
            ask(type='reset')

    def close(self):
        self._connected = False

    def _copy(self, direction, local, remote):
        answer = self._ask(type=direction, local=local, remote=remote)
        if answer['code'] != 0:
            raise AnsibleError("can't copy %s: %s" % (remote, answer['stderr']))

    def _ask(self, **question):
        host = self.get_option('ts_play_host')
        if host is None:
            raise AnsibleError('ts-play reaches only the hosts of its inventory: add %s' % self._play_context.remote_addr)
        address = self.get_option('ts_play_address')
        answer = ask(host=host, address=address and str(address), **question)
        if 'error' in answer:
            raise AnsibleConnectionFailure(answer['error'])
        return answer
