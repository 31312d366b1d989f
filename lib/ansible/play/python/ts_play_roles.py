"""Builds the play for ansibleRole. It has all Ansible roles of the typed play, but runs only the selected ones."""
import os

from ansible import constants
from ansible.playbook import Playbook
from ansible.playbook.play import Play
from ansible.plugins.loader import add_all_plugin_dirs
from ansible.utils.collection_loader import AnsibleCollectionConfig
from ansible.vars.manager import VariableManager
from ts_play_hooks import trusted, wrap


def add_defaults(document, variables):
    """The play's defaults override those of roles. The defaults of typed roles have the lowest precedence."""
    for name, value in document['playDefaults'].items():
        variables._inventory.groups['all'].vars.setdefault(name, value)

    @wrap(VariableManager, 'get_vars')
    def get_vars(original, self, play=None, host=None, *args, **kwargs):
        found = original(self, play, host, *args, **kwargs)
        for name, value in (document['roleDefaults'].get(host.name, {}) if play and host else {}).items():
            found.setdefault(name, value)
            found.get('vars', {}).setdefault(name, value)
        return found


def load_roles(roles, variables, loader):
    constants.DEFAULT_ROLES_PATH = [os.path.join(folder, 'roles') for folder in roles['folders']] + constants.DEFAULT_ROLES_PATH
    AnsibleCollectionConfig.playbook_paths = roles['folders']
    for folder in roles['folders']:
        add_all_plugin_dirs(folder)
    # Ansible expects every play to come from a file, but does not read it.
    file_name = os.path.join(roles['basedir'], '<ansibleRole>')
    document = loader.load(trusted(roles['document']), file_name)
    add_defaults(document, variables)
    Play._compile_roles = lambda play: [block for index in roles['selected'] for block in play.roles[index].compile(play=play)]
    playbook = Playbook(loader)
    playbook._basedir = roles['basedir']
    playbook._file_name = file_name
    loader.set_basedir(roles['basedir'])
    playbook._entries = [Play.load(document['play'], variables, loader)]
    return playbook
