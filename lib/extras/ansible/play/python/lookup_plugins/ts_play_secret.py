"""A secret of ts-play, which is read only if a task uses it."""
from ansible.plugins.lookup import LookupBase
from ts_play_hooks import hidden
from ts_play_socket import require


class LookupModule(LookupBase):
    def run(self, terms, variables=None, **kwargs):
        return [hidden(require(type='secret', number=int(terms[0]))['value'])]
