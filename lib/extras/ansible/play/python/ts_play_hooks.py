"""What all hooks share, including the differences between the versions of Ansible."""
from __future__ import annotations

from contextlib import contextmanager
from typing import Any, Callable, Dict, Iterator

from ansible import template
from ansible.utils import display

Function = Callable[..., Any]
# The result of `setupOf` in setup.ts.
Setup = Dict[str, Any]

# Since 2.19, only marked strings are templates.
HAS_DATA_TAGS = hasattr(template, 'trust_as_template')
HAS_MASKING = hasattr(display, 'register_secret')


def wrap(owner: object, name: str) -> Callable[[Function], None]:
    """Replaces a method. The decorated function gets the original as its first argument."""
    def replace(function: Function) -> None:
        original = getattr(owner, name)
        setattr(owner, name, lambda *args, **kwargs: function(original, *args, **kwargs))
    return replace


@contextmanager
def replaced(owner: object, name: str, value: object) -> Iterator[None]:
    """Sets an attribute for the duration of a `with` block."""
    original = getattr(owner, name)
    setattr(owner, name, value)
    try:
        yield
    finally:
        setattr(owner, name, original)


def trusted(text: str) -> Any:
    return template.trust_as_template(text) if HAS_DATA_TAGS else text


def hidden(secret: str) -> str:
    return str(display.register_secret(secret)) if HAS_MASKING else secret


def load_file(loader: Any, path: str) -> Any:
    return loader.load_from_file(path, **({'trusted_as_template': True} if HAS_DATA_TAGS else {}))


def action_of(task: Any) -> str:
    return str(task.action).split('.')[-1]


def part(result: Any, name: str) -> Any:
    """These attributes of a task's result are public since 2.19."""
    return getattr(result, name if hasattr(result, name) else '_' + name)
