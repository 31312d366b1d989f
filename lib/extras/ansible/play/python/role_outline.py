"""Loads a role as ansible-playbook does, and lists the tasks that are known without a host."""
import os

from ansible import constants
from ansible.errors import AnsibleError
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.playbook.play import Play
from ansible.playbook.role import Role
from ansible.vars.manager import VariableManager
from ts_play_hooks import action_of, wrap
from ts_play_outline import attempt, tasks_in
from ts_play_ported import load_includes, watch_roles


def as_list(value):
    return [str(each) for each in (value if isinstance(value, list) else [value]) if each]


def files_of(role):
    yield role._role_path
    for name in ('tasks', 'handlers', 'meta', 'defaults', 'vars'):
        for folder, _, files in os.walk(os.path.join(role._role_path, name)):
            yield folder
            yield from (os.path.join(folder, file) for file in files)


def definitions_of(role, tasks, data):
    """The value of `set_fact` replaces that of a file, and only a run knows it."""
    facts = {str(name): task._role for task in tasks if action_of(task) == 'set_fact' for name in task.args if name != 'cacheable'}
    for kind in ('defaults', 'vars'):
        main = role._from_files.get(kind) or 'main'
        for file in data.find_vars_files(os.path.join(role._role_path, kind), main, ['.yml', '.yaml', '.json', '']):
            names = attempt(lambda: [str(name) for name in data.load_from_file(file) or {} if name not in facts], None)
            yield {'role': role.get_name(), 'kind': kind, 'file': os.fsdecode(file), 'names': names}
    own = [name for name, owner in facts.items() if owner._role_path == role._role_path]
    yield {'role': role.get_name(), 'kind': 'set_fact', 'file': role._role_path, 'names': own}


def answer(given):
    loaded, ported, errors = [], [], []
    watch_roles(ported.append)

    @wrap(Role, '_load_role_yaml')
    def load_yaml(original, role, subdir, *args, **kwargs):
        """An encrypted file must not hide the dependencies and the other files."""
        loaded.append(role)
        try:
            return original(role, subdir, *args, **kwargs)
        except AnsibleError as error:
            if subdir not in ('defaults', 'vars'):
                raise
            errors.append(str(error))

    constants.DEFAULT_ROLES_PATH = [*given['paths'], *constants.DEFAULT_ROLES_PATH]
    data = DataLoader()
    data.set_basedir(given['basedir'])
    variables = VariableManager(loader=data, inventory=InventoryManager(loader=data, parse=False))
    try:
        play = Play.load({'hosts': 'all', 'roles': [{'role': given['name']}]}, variables, data)
        tasks = list(tasks_in(play.compile()))
        handlers = list(tasks_in(play.compile_roles_handlers() + play.handlers))
    except AnsibleError as error:
        return {'error': [*errors, str(error)][0], 'paths': constants.DEFAULT_ROLES_PATH, 'ported': ported}
    top = play.get_roles()[0]
    roles = [each for role in play.get_roles() for each in (*role.get_all_dependencies(), role)]
    found = {'ported': ported, 'definitions': [each for role in roles for each in definitions_of(role, tasks, data)]}
    error = errors[:1]
    load_includes(play, set())
    if error:
        return {'error': error[0], 'paths': constants.DEFAULT_ROLES_PATH, **found}

    def title(task):
        own = task.name or task.action
        return own if task._role._uuid == top._uuid else '%s : %s' % (task._role.get_name(), own)

    return {
        'tasks': [{'title': title(task), 'tags': [str(tag) for tag in task.tags]} for task in tasks],
        'hasIncludes': any(task.action.split('.')[-1].startswith(('include_t', 'include_r')) for task in tasks),
        **found,
        'notifies': [name for task in tasks + handlers for name in as_list(task.notify)],
        'handlers': [name for each in handlers for name in (each.name or '', each.get_name(), *as_list(getattr(each, 'listen', None)))],
        'watched': [
            *data._FILE_CACHE,
            *([constants.CONFIG_FILE] if constants.CONFIG_FILE else []),
            *(os.path.join(path, role.get_name()) for path in constants.DEFAULT_ROLES_PATH for role in loaded),
            *(file for role in {each._role_path: each for each in loaded}.values() for file in files_of(role)),
        ],
    }
