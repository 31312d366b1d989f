"""Before 2.19, Ansible does not evaluate the templates in `vars`, so `vars[name]` would return the lookup of a secret as text."""
import re

from ansible.parsing.yaml.dumper import AnsibleDumper
from ansible.parsing.yaml.objects import AnsibleVaultEncryptedUnicode
from ansible.plugins.loader import lookup_loader
from ansible.template.vars import AnsibleJ2Vars
from ansible.utils.unsafe_proxy import wrap_var

LOOKUP = re.compile(r"\{\{ lookup\('ts_play_secret', (\d+)\) \| string \}\}")


class LazySecret(AnsibleVaultEncryptedUnicode):
    """Behaves like an inline `!vault` value: it is read when it is used."""

    def __init__(self, number):
        super().__init__(b'')
        # The base class compares values only if it has a vault.
        self.vault = True
        self._number = number

    @property
    def data(self):
        return wrap_var(lookup_loader.get('ts_play_secret').run([self._number])[0])

    def is_encrypted(self):
        return True


def with_secrets(value):
    """Replaces the lookups at any depth. A container without one keeps its identity, because templates may modify it."""
    if isinstance(value, str):
        # Text from a host is marked as unsafe, and must not select a secret.
        match = not hasattr(value, '__UNSAFE__') and LOOKUP.fullmatch(value)
        return LazySecret(match.group(1)) if match else value
    if not isinstance(value, (dict, list)):
        return value
    result = value
    for key, item in value.items() if isinstance(value, dict) else enumerate(value):
        replaced = with_secrets(item)
        if replaced is not item:
            if result is value:
                result = value.copy()
            result[key] = replaced
    return result


def resolve_secrets_in_vars():
    original = AnsibleJ2Vars.__getitem__

    def get_variable(self, name):
        value = original(self, name)
        return with_secrets(value) if name == 'vars' else value

    AnsibleJ2Vars.__getitem__ = get_variable
    AnsibleDumper.add_representer(LazySecret, lambda dumper, secret: dumper.represent_data(secret.data))
