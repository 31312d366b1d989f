"""Loads a role as ansible-playbook does, and lists the tasks that are known without a host."""
import os
import re
from pathlib import Path

from ansible import constants
from ansible.errors import AnsibleError
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.playbook.play import Play
from ansible.playbook.role import Role
from ansible.vars.manager import VariableManager
from ts_play_hooks import action_of, wrap
from ts_play_outline import attempt, tasks_in
from ts_play_ported import files_in, load_includes, watch_roles


def as_list(value):
    return [str(each) for each in (value if isinstance(value, (list, dict)) else [value]) if each]


def files_of(role):
    yield role._role_path
    for name in ('tasks', 'handlers', 'meta', 'defaults', 'vars', 'templates'):
        for folder, _, files in os.walk(os.path.join(role._role_path, name)):
            yield folder
            yield from (os.path.join(folder, file) for file in files)


def definition(role, kind, file, data, names=None):
    names = names or attempt(lambda: data.load_from_file(file) or {}, None)
    known = [str(name) for name in names] if isinstance(names, (dict, list)) else None
    return {'role': role.get_name(), 'kind': kind, 'file': os.fsdecode(file), 'names': known}


def main_files(role, kind, data):
    return data.find_vars_files(os.path.join(role._role_path, kind), role._from_files.get(kind) or 'main', ['.yml', '.yaml', '.json', ''])


def is_unconditional(task):
    """False also within an include whose target is a template."""
    is_open = action_of(task) == 'include_tasks' and '{' in str(task.args) if hasattr(task, 'action') else False
    return not task.when and not is_open and (task._parent is None or is_unconditional(task._parent))


def set_by(task, data):
    """The variables that a task may set. If only a run knows the file of `include_vars`, it may be any in the role's `vars`."""
    role, action, args = task._role, action_of(task), task.args
    given = {'set_fact': [name for name in args if name != 'cacheable'], 'include_vars': as_list(args.get('name'))}.get(action)
    for kind, names in ((action, given), ('register', as_list(task.register))):
        if names:
            yield {**definition(role, kind, role._role_path, data, names), 'overrides': kind == 'set_fact' and is_unconditional(task)}
    if action == 'include_vars' and not given:
        target = str(args.get('file') or args.get('dir') or args.get('_raw_params'))
        path = attempt(lambda: data.path_dwim_relative_stack(task.get_search_path(), 'vars', target), os.path.join(role._role_path, 'vars'))
        main = [os.path.realpath(os.fsdecode(file)) for file in main_files(role, 'vars', data)]
        yield from (definition(role, action, file, data) for file in files_in(path) if os.path.realpath(file) not in main)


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
    files = [definition(role, kind, file, data) for role in roles for kind in ('defaults', 'vars') for file in main_files(role, kind, data)]
    error = errors[:1]
    load_includes(play, set())
    # A task file that no run may include is no evidence of a ported role, so the list is copied first.
    found = {'ported': list(ported), 'definitions': files}
    files += [each for task in load_includes(play, set(), possible=True) for each in set_by(task, data)]
    if error:
        return {'error': error[0], 'paths': constants.DEFAULT_ROLES_PATH, **found}

    def title(task):
        own = task.name or task.action
        return own if task._role._uuid == top._uuid else '%s : %s' % (task._role.get_name(), own)

    own = [file for role in {each._role_path: each for each in loaded}.values() for file in files_of(role)]
    texts = (Path(file).read_text(errors='replace') for file in own if os.path.isfile(file) and os.access(file, os.R_OK))
    return {
        'words': sorted({word for text in texts for word in re.findall(r'\w+', text)}),
        'tasks': [{'title': title(task), 'tags': [str(tag) for tag in task.tags]} for task in tasks],
        'hasIncludes': any(task.action.split('.')[-1].startswith(('include_t', 'include_r')) for task in tasks),
        **found,
        'notifies': [name for task in tasks + handlers for name in as_list(task.notify)],
        'handlers': [name for each in handlers for name in (each.name or '', each.get_name(), *as_list(getattr(each, 'listen', None)))],
        'watched': [
            *data._FILE_CACHE,
            *([constants.CONFIG_FILE] if constants.CONFIG_FILE else []),
            *(os.path.join(path, role.get_name()) for path in constants.DEFAULT_ROLES_PATH for role in loaded),
            *own,
        ],
    }
