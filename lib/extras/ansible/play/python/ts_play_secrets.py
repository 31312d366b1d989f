"""Gives Ansible the passwords of the run, and reports everything that Ansible decrypts before it can be printed."""
import base64
import re
from contextlib import suppress

import yaml
from ansible import context
from ansible.cli import CLI
from ansible.module_utils.common.text.converters import to_text
from ansible.parsing import vault
from ts_play_hooks import HAS_DATA_TAGS, HAS_MASKING, trusted, wrap
from ts_play_socket import require

# Unless they are YAML, larger files are payloads, for which Ansible shows no diff. In characters.
MAX_SEARCHED = 1 << 20
JINJA = re.compile(r'\{\{.*?\}\}|\{%.*?%\}|\{#.*?#\}', re.S)
ASSIGNMENT = re.compile(r'^[ \t]*(?:export[ \t]+)?[\w.-]+[ \t]*=[ \t]*(\S.*)', re.M)


def spellings_of(scalar):
    """Ansible prints a number such as 1_000 or 0123 in its canonical form."""
    if scalar.tag in ('tag:yaml.org,2002:int', 'tag:yaml.org,2002:float'):
        with suppress(ValueError, IndexError):
            return [scalar.value, str(yaml.constructor.SafeConstructor().construct_object(scalar))]
    return [scalar.value]


def scalars_in(node, seen):
    if id(node) in seen:
        return []
    seen.add(id(node))
    if isinstance(node, yaml.ScalarNode):
        return spellings_of(node)
    children = [value for _, value in node.value] if isinstance(node, yaml.MappingNode) else node.value
    return [value for child in children for value in scalars_in(child, seen)]


def assigned_in(text):
    """The values in a .env, INI or properties file, also without their quotes and comments."""
    for value in ASSIGNMENT.findall(text):
        quoted = re.match(r'(["\'])((?:\\.|[^\\])*?)\1', value)
        yield value.strip()
        yield quoted[2] if quoted else re.split(r'\s[#;]', value)[0].strip()


def secrets_in(text):
    """The plaintext may be used as a whole or as variables, so its lines and its values are both secrets."""
    try:
        documents = yaml.compose_all(text, Loader=getattr(yaml, 'CSafeLoader', yaml.SafeLoader))
        values = [value for node in documents if isinstance(node, yaml.CollectionNode) for value in scalars_in(node, set())]
    except yaml.YAMLError:
        values = []
    if len(text) > MAX_SEARCHED:
        return values
    # A single line may be a password that only looks like YAML.
    is_document = values and '\n' in text.strip()
    # A key without a value and a line such as `---` reveal nothing.
    whole = [line for line in text.splitlines() if re.search(r'\w.*[^:]$', line)] if is_document else [text]
    fragments = [part for value in [*values, *assigned_in(text)] for part in JINJA.split(value) if len(part) >= 4]
    # Output in YAML format doubles the apostrophes in a quoted string.
    return list({each for value in whole + values + fragments for each in (value, value.strip(), value.strip().replace("'", "''"))})


def report_decryptions():
    reported = set()

    @wrap(vault.VaultLib, 'decrypt_and_get_vault_id')
    def decrypt(original, *args, **kwargs):
        result = original(*args, **kwargs)
        plain = result[0]
        if b'\0' not in plain and plain not in reported:
            require(type='hide', values=secrets_in(plain.decode('utf-8', 'replace')))
            reported.add(plain)
        return result


def use_passwords(setup):
    secrets = [('default', vault.VaultSecret(base64.b64decode(each))) for each in setup['vaultPasswords']]
    if HAS_DATA_TAGS:
        vault.VaultSecretsContext.initialize(vault.VaultSecretsContext(secrets))
    CLI.setup_vault_secrets = staticmethod(lambda *args, **kwargs: secrets)
    CLI.ask_passwords = staticmethod(lambda: login_passwords(setup))


def login_passwords(setup: dict) -> tuple:
    """ts-play has asked for the passwords of -k and -K. Ansible reads the password files."""
    setup['filePasswords'] = {}
    for key, option, variable in (
        ('password', 'connection_password_file', 'ansible_password'),
        ('becomePassword', 'become_password_file', 'ansible_become_password'),
    ):
        if key not in setup and context.CLIARGS[option]:
            setup[key] = setup['filePasswords'][variable] = to_text(CLI.get_password_from_file(context.CLIARGS[option]))
            require(type='hide', values=[setup[key]])
    return setup.get('password'), setup.get('becomePassword')


def accept_secret_tags():
    """Lets Ansible read files that contain tags of ts-play, such as !secret-env."""
    if HAS_DATA_TAGS:
        from ansible._internal._yaml._loader import AnsibleLoader
    else:
        from ansible.parsing.yaml.loader import AnsibleLoader
        from ts_play_vars import resolve_secrets_in_vars
        resolve_secrets_in_vars()

    def construct(loader, _suffix, node):
        file = loader._origin.path if HAS_DATA_TAGS else loader._ansible_file_name
        place = {'file': file or '-e', 'line': node.start_mark.line + 1}
        return trusted(require(type='tag', tag=node.tag, text=node.value, place=place)['template'])

    AnsibleLoader.add_multi_constructor('!secret', construct)


def share_secrets(known: list) -> None:
    """Since 2.22, Ansible masks secrets too, such as the `no_log` values of modules. Each side needs those of the other."""
    from ansible.module_utils.secrets import _secret_masker as masker
    # Ansible's mask becomes ours in the output.
    require(type='hide', values=['$REDACTED$', *masker._secrets])
    masker.register_secret_texts(known)
    tracker = masker.track_new_secrets()

    @wrap(masker, 'register_secret_texts')
    def register(original, values):
        original(values)
        if added := tracker.flush():
            require(type='hide', values=list(added))


def install(setup):
    if HAS_MASKING:
        share_secrets(setup['secrets'])
    use_passwords(setup)
    report_decryptions()
    accept_secret_tags()
