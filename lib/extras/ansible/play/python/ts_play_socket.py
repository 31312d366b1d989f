"""How the plugins talk to ts-play: one connection for each question, so that forked workers share nothing."""
import json
import os
import shutil
import signal
import socket
from collections.abc import Mapping

# ts-play starts Ansible from a private copy of this directory.
WORKSPACE = os.path.dirname(os.path.abspath(__file__))


def plain(value):
    if isinstance(value, Mapping):
        return dict(value)
    return value.decode('utf-8', 'replace') if isinstance(value, bytes) else str(value)


def to_json(value):
    return json.dumps(value, default=plain, skipkeys=True)


def exchange(question):
    """Sends one line of JSON and returns the answer. Raises OSError if ts-play is gone."""
    with socket.socket(socket.AF_UNIX) as line:
        line.connect(os.path.join(WORKSPACE, 'socket'))
        line.sendall(to_json(question).encode('ascii') + b'\n')
        with line.makefile('rb') as stream:
            answer = stream.readline()
    if not answer.endswith(b'\n'):
        raise OSError('ts-play has ended')
    return json.loads(answer)


def ask(**question):
    """Returns the answer of ts-play. Nothing may continue after ts-play was killed."""
    try:
        return exchange(question)
    except OSError:
        if os.path.exists(os.path.join(WORKSPACE, 'socket')):
            shutil.rmtree(WORKSPACE, ignore_errors=True)
        os.killpg(0, signal.SIGKILL)


def require(**question):
    """The same, but raises an error in the answer."""
    answer = ask(**question)
    if 'error' in answer:
        from ansible.errors import AnsibleError
        raise AnsibleError(answer['error'])
    return answer
