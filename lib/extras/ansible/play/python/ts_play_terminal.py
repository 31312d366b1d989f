"""Ansible has no terminal of its own: ts-play shows its output and its prompts."""
from __future__ import annotations

import builtins
import os
import sys
import textwrap
from contextlib import redirect_stdout
from functools import partial
from types import SimpleNamespace
from typing import Any

import yaml
from ansible.executor.task_queue_manager import TaskQueueManager
from ansible.plugins import callback
from ansible.plugins.loader import action_loader
from ansible.plugins.strategy import Debugger
from ansible.utils import display
from ts_play_hooks import Function, Setup, hidden, replaced, wrap
from ts_play_socket import require


def prompt(msg: str = '', private: bool = False) -> str:
    answer = str(require(type='prompt', question=msg, isPrivate=private)['answer'])
    return hidden(answer) if private else answer


def with_stdout(original: Function, *args: Any, **kwargs: Any) -> Any:
    with redirect_stdout(sys.__stdout__):
        return original(*args, **kwargs)


def hide_stdout_callback() -> None:
    """The stdout callback still writes the log. Additional callbacks, such as profile_tasks, and the debugger stay visible."""
    sys.stdout = open(os.devnull, 'w', errors='replace')
    wrap(Debugger, 'cmdloop')(with_stdout)

    @wrap(TaskQueueManager, 'load_callbacks')
    def load_callbacks(original: Function, queue: Any) -> None:
        loaded = len(queue._callback_plugins)
        original(queue)
        for plugin in queue._callback_plugins[loaded:]:
            if getattr(plugin, 'CALLBACK_TYPE', None) != 'stdout' and getattr(plugin, 'CALLBACK_NAME', None) != 'ts_play':
                for name in dir(plugin):
                    if name.startswith('v2_'):
                        wrap(plugin, name)(with_stdout)


def discard(*args: Any, **kwargs: Any) -> None:
    pass


def relay_pause(action: Any, task: Any) -> None:
    @wrap(action, 'run')
    def run(original: Function, *args: Any, **kwargs: Any) -> Any:
        asks = task.args.get('seconds') is None and task.args.get('minutes') is None
        screen = display.Display()
        # Ansible validates the arguments. It would also print the question, and warn that it has no terminal.
        with replaced(screen, 'warning', discard), replaced(screen, 'display', discard if asks else screen.display):
            result = original(*args, **kwargs)
        if asks and not result.get('failed'):
            question = task.args.get('prompt') or 'Press enter to continue, Ctrl+C to interrupt'
            result['user_input'] = prompt(f'[{task.get_name()}]\n{question}: ', not result['echo'])
        return result


def relay_prompts() -> None:
    display.Display.prompt = staticmethod(prompt)
    wrap(builtins, 'input')(lambda _, question='': prompt(question))

    @wrap(display.Display, 'do_var_prompt')
    def do_var_prompt(original: Function, *args: Any, **kwargs: Any) -> Any:
        with replaced(sys, '__stdin__', SimpleNamespace(isatty=lambda: True)):
            return with_stdout(original, *args, **kwargs)

    @wrap(action_loader, 'get')
    def get_action(original: Function, name: str, *args: Any, **kwargs: Any) -> Any:
        action = original(name, *args, **kwargs)
        if name in ('pause', 'ansible.builtin.pause', 'ansible.legacy.pause') and 'task' in kwargs:
            relay_pause(action, kwargs['task'])
        return action


def without_wrapping(text: str, width: int = 0, **options: Any) -> list[str]:
    return textwrap.wrap(text, sys.maxsize, **options)


def wrap_masked(text: str, width: int, **options: Any) -> list[str]:
    return textwrap.wrap(require(type='mask', texts=[text])['texts'][0], width, **options)


def install(setup: Setup) -> None:
    # A secret in a warning would not be recognized if it were wrapped over two lines. Newer versions of Ansible do not wrap.
    display.textwrap = SimpleNamespace(**{**vars(textwrap), 'wrap': wrap_masked if setup['showsOutput'] else without_wrapping})
    # The same applies to results with callback_result_format=yaml. The to_yaml filter keeps its width.
    callback.yaml = SimpleNamespace(**{**vars(yaml), 'dump': partial(yaml.dump, width=1 << 30)})
    if not setup['showsOutput']:
        hide_stdout_callback()
    if setup['canPrompt']:
        relay_prompts()
