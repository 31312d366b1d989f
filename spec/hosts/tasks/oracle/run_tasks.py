"""Runs Ansible's own action plugins and modules. Only the transport is replaced: a module is forked, not packed and started."""
import importlib
import json
import os
import sys

from ansible.errors import AnsibleActionSkip, AnsibleError
from ansible.module_utils import basic
from ansible.parsing.dataloader import DataLoader
from ansible.playbook.play_context import PlayContext
from ansible.playbook.task import Task
from ansible.plugins import loader as plugins
from ansible.plugins.action import ActionBase
from ansible.template import Templar


def module_of(name):
    collection, _, short = name.rpartition(".")
    if collection in ("", "ansible.builtin", "ansible.legacy"):
        return importlib.import_module(f"ansible.modules.{short}")
    return importlib.import_module(f"ansible_collections.{collection}.plugins.modules.{short}")


def execute_module(action, module_name=None, module_args=None, task_vars=None, **_):
    name = module_name or action._task.action
    args = dict(action._task.args if module_args is None else module_args)
    action._update_module_args(name, args, task_vars)
    module = module_of(name)
    read, write = os.pipe()
    child = os.fork()
    if child == 0:
        os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
        sys.stdout = os.fdopen(write, "w")
        os.environ.update(action._task.environment)
        basic._ANSIBLE_ARGS = json.dumps({"ANSIBLE_MODULE_ARGS": args}).encode()
        try:
            module.main()
        except Exception as error:
            # The module `file` reports its errors as exceptions.
            print(json.dumps({"failed": True, "msg": repr(error), **getattr(error, "results", {})}))
        finally:
            sys.stdout.flush()
            os._exit(0)
    os.close(write)
    with os.fdopen(read) as output:
        result = json.loads(output.read().splitlines()[-1])
    os.waitpid(child, 0)
    return result


ActionBase._execute_module = execute_module


def run_task(call):
    loader, context, task = DataLoader(), PlayContext(), Task()
    task.action, task.args, task.environment = call["module"], call["args"], call.get("environment", {})
    task.set_loader(loader)
    variables = {"ansible_search_path": [], **call.get("vars", {})}
    connection = plugins.connection_loader.get("local", context, None)
    connection.set_options()
    connection._shell.set_options()
    templar = Templar(loader, variables=variables)
    name = task.action if plugins.action_loader.has_plugin(task.action) else "normal"
    action = plugins.action_loader.get(name, task, connection, context, loader, templar, plugins)
    try:
        return action.run(task_vars=variables)
    except AnsibleActionSkip:
        return {}
    except AnsibleError as error:
        return {"failed": True, "msg": str(error)}


def run_tasks(calls):
    status = "ok"
    for result in map(run_task, calls):
        if result.get("failed"):
            return {"status": "failed", "error": str(result.get("msg"))}
        if result.get("changed"):
            status = "changed"
    return {"status": status, "error": ""}
