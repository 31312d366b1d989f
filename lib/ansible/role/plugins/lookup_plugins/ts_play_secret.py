"""A secret of ts-play, which is read only if a task uses it."""
import os
import sys

from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase

sys.path.append(os.environ['TS_PLAY_ROLE_FOLDER'])
from ts_play_socket import ask


class LookupModule(LookupBase):
    def run(self, terms, variables=None, **kwargs):
        answer = ask(type='secret', number=int(terms[0]))
        if 'error' in answer:
            raise AnsibleError(answer['error'])
        return [answer['value']]
