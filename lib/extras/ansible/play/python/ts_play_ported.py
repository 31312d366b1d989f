"""Finds ported roles. To Ansible, a role whose tasks have moved to TypeScript is a valid role that does nothing."""
from __future__ import annotations

import os
from contextlib import suppress
from typing import Any, Callable

from ansible.playbook import Playbook
from ansible.playbook.helpers import load_list_of_blocks
from ansible.playbook.role import Role
from ansible.playbook.role_include import IncludeRole
from ts_play_hooks import Function, Setup, action_of, load_file, wrap
from ts_play_outline import tasks_in
from ts_play_socket import require

ENTRY_FILES = ['index.' + extension for extension in ('ts', 'mts', 'cts', 'js', 'mjs', 'cjs')]


def watch_roles(on_ported: Callable[[str], object]) -> None:
    """Passes on the entry file of each ported role without tasks that Ansible loads."""
    @wrap(Role, '_load_role_yaml')
    def load_yaml(original: Function, role: Any, subdir: str, *args: Any, **kwargs: Any) -> Any:
        data = original(role, subdir, *args, **kwargs)
        entries = [path for path in (os.path.join(role._role_path, name) for name in ENTRY_FILES) if os.path.isfile(path)]
        # `tasks_from` may name an empty file of a role that still has its tasks.
        if subdir == 'tasks' and entries and not data and not original(role, subdir):
            on_ported(entries[0])
        return data


def files_in(path: str) -> list[str]:
    return [path] if os.path.isfile(path) else sorted(os.path.join(folder, file) for folder, _, files in os.walk(path) for file in files)


def load_includes(play: Any, seen: set[object], blocks: list[Any] | None = None, possible: bool = False) -> list[Any]:
    """Returns all tasks, with those of dynamic includes. Loading adds their plugins and handlers, so it needs its own process.
    A target with a template is left out. With `possible`, it stands for each task file of its role."""
    variables, loader = play.get_variable_manager(), play.get_loader()
    tasks = list(tasks_in(play.compile() + play.compile_roles_handlers() + play.handlers if blocks is None else blocks))
    for task in [each for each in tasks if action_of(each) in ('include', 'include_tasks') or isinstance(each, IncludeRole)]:
        is_role = isinstance(task, IncludeRole)
        written = str(task._role_name if is_role else task.args.get('_raw_params') or task.args.get('file'))
        is_open = possible and not is_role and '{' in written
        for target in files_in(os.path.join(task._role._role_path, 'tasks')) if is_open else [written]:
            key = is_open or task.get_path(), target
            if key in seen or '{' in target:
                continue
            seen.add(key)
            # An earlier task may create the target. Otherwise the run reports the error.
            with suppress(Exception):
                if is_role:
                    included: list[Any] = sum(task.get_block_list(play=play, variable_manager=variables, loader=loader), [])
                else:
                    data = load_file(loader, loader.path_dwim_relative_stack(task.get_search_path(), 'tasks', target))
                    parent = task.build_parent_block()
                    included = load_list_of_blocks(data, play, parent, task._role, variable_manager=variables, loader=loader)
                tasks += load_includes(play, seen, included, possible)
    return tasks


def install(setup: Setup) -> None:
    watch_roles(lambda entry: require(type='ported', entry=entry))

    @wrap(Playbook, 'load')
    def load(original: Function, path: str, variable_manager: Any, loader: Any) -> Any:
        playbook, child = original(path, variable_manager, loader), os.fork()
        if child == 0:
            try:
                os.dup2(os.open(os.devnull, os.O_WRONLY), 2)
                for play in playbook.get_plays():
                    loader.set_basedir(play._included_path or playbook._basedir)
                    load_includes(play, set())
            finally:
                os._exit(0)
        os.waitpid(child, 0)
        return playbook
