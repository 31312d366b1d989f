"""Describes the plays of a playbook before any host is contacted."""
import os
import re

from ansible import constants
from ansible.errors import AnsibleError, AnsibleUndefinedVariable
from ansible.playbook.block import Block
from ansible.template import Templar
from ts_play_hooks import action_of


def tasks_in(blocks):
    for each in blocks:
        if isinstance(each, Block):
            yield from tasks_in([*each.block, *each.rescue, *each.always])
        elif not each.implicit:
            yield each


def listed_roles(play):
    return [role for role in play.get_roles() if not role.from_include]


def locate(task, play, name=None):
    """Returns the index of the play's role that contains the task, if any, and the task's title."""
    chain, parent = [], task
    while parent is not None:
        chain = [*(parent.get_dep_chain() or []), parent._role, *chain]
        parent = parent._parent
    ids = [role._uuid for role in listed_roles(play)]
    top = next((role._uuid for role in chain if role is not None and role._uuid in ids), None)
    title = name or task.name or task.action
    if task._role is not None and task._role._uuid != top:
        title = '%s : %s' % (task._role.get_name(), title)
    return top and ids.index(top), title


def play_vars(play):
    try:
        return play.get_variable_manager().get_vars(play=play)
    except AnsibleError as error:
        if re.search('decrypt|vault secret', str(error), re.I):
            raise
        # An earlier play may create a file of vars_files.
        return None


def hosts_of(play, templar, has_all_vars):
    """The hosts that match now. Earlier plays can change them, through groups and hostvars."""
    try:
        hosts = play.get_variable_manager()._inventory.get_hosts(templar.template(play.hosts), order=templar.template(play.order))
        return [host.name for host in hosts]
    except AnsibleError as error:
        if has_all_vars and isinstance(error, AnsibleUndefinedVariable) and not re.search('hostvars|groups', str(error) + str(play.hosts)):
            raise AnsibleError('hosts of the play at %s: %s' % (play.get_path(), error)) from None
        return []


def attempt(evaluate, fallback):
    """For templates that may need the variables of a host."""
    try:
        return evaluate()
    except AnsibleError:
        return fallback


def describe(play):
    variables = play_vars(play)
    templar = Templar(loader=play.get_loader(), variables=variables or {})
    hosts = hosts_of(play, templar, variables is not None and not play.vars_prompt)
    tasks = list(tasks_in(play.compile()))
    selected = [task for task in tasks if attempt(lambda: task.evaluate_tags(play.only_tags, play.skip_tags, variables or {}), True)]
    return {
        'name': str(attempt(lambda: templar.template(play.get_name()), play.get_name())),
        'isNameTemplated': '{' in play.get_name(),
        'pattern': ','.join(map(str, play.hosts)) if isinstance(play.hosts, list) else play.hosts,
        'hosts': hosts,
        'roles': [role.get_name() for role in listed_roles(play)],
        'tasks': [dict(zip(('role', 'title'), locate(task, play))) for task in selected],
        'startNames': [name for task in selected for name in (task.name, task.get_name()) if name],
        'tags': sorted({str(tag) for task in tasks for tag in task.tags}),
        'sources': sorted({
            *(each.get_path().rpartition(':')[0] for each in (play, *tasks, *tasks_in(play.handlers))),
            *(task._role._role_path for task in tasks if task._role),
            os.path.join(play.get_loader().get_basedir(), 'templates'),
        }),
        'hasIncludes': any(action_of(task) in ('include', 'include_tasks', 'include_role') for task in tasks),
    }


def outline(plays, basedir, loader):
    """Leaves no cached files behind, because an earlier play may change the files that a later one reads."""
    cached, mismatch = dict(loader._FILE_CACHE), constants.HOST_PATTERN_MISMATCH
    constants.HOST_PATTERN_MISMATCH = 'ignore'
    described = []
    for play in plays:
        loader.set_basedir(play._included_path or basedir)
        described.append(describe(play))
        play.get_variable_manager()._inventory.clear_caches()
    loader._FILE_CACHE, constants.HOST_PATTERN_MISMATCH = cached, mismatch
    return described
