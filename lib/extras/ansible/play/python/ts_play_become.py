"""Recognizes the become settings that ts-play's own become cannot apply."""
from __future__ import annotations

from typing import Any, Callable

from ansible import constants

USUAL_FLAGS = {'-H', '-S', '-n'}


def custom_flags(option: Callable[[str], Any]) -> str | None:
    flags = str(option('become_flags') or '')
    return None if set(flags.split()) <= USUAL_FLAGS else flags


def has_custom_command(option: Callable[[str], Any]) -> bool:
    """Whether there are other flags than the usual ones, or a become_exe with arguments, such as `sudo su -`."""
    return custom_flags(option) is not None or len(str(option('become_exe') or '').split()) > 1


def needs_password_prompt(become: Any, task: Any, variables: Any, templar: Any, password: str | None) -> bool:
    """Only Ansible's own connection can answer the prompt of a custom command. The plugin's options are not set yet."""
    keywords = {'become_exe': task.become_exe, 'become_flags': task.become_flags}

    def option(name: str) -> Any:
        return templar.template(constants.config.get_config_value(
            name, plugin_type='become', plugin_name=become._load_name, keys=keywords, variables=variables
        ))

    return has_custom_command(option) and bool(password or option('become_pass'))
