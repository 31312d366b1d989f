"""How the plugins talk to ts-play: one connection for each question, so that forked workers share nothing."""
import json
import os
import socket
from collections.abc import Mapping


def plain(value):
    if isinstance(value, Mapping):
        return dict(value)
    return value.decode('utf-8', 'replace') if isinstance(value, bytes) else str(value)


def to_json(value):
    return json.dumps(value, default=plain, skipkeys=True)


def ask(**question):
    """Sends one line of JSON and returns the answer. Raises OSError if ts-play is gone."""
    with socket.socket(socket.AF_UNIX) as line:
        line.connect(os.path.join(os.environ['TS_PLAY_ROLE_FOLDER'], 'socket'))
        line.sendall(to_json(question).encode('ascii') + b'\n')
        with line.makefile('rb') as stream:
            answer = stream.readline()
    if not answer.endswith(b'\n'):
        raise OSError('ts-play has ended')
    return json.loads(answer)
