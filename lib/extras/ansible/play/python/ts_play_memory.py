"""Carries what tasks have set from one ansible-playbook of a run to the next. ts-play keeps the entries in memory only."""
from __future__ import annotations

import base64
import json
import pickle
import uuid
from functools import partial
from typing import Any, Iterator

from ansible.inventory.host import Host
from ts_play_hooks import Function, wrap

# The methods of the inventory that implement add_host and group_by.
INVENTORY_METHODS = ('add_dynamic_host', 'add_dynamic_group')


def cached_roles(play: Any) -> dict[tuple[str, int], Any]:
    """The role objects in which Ansible records that a host has run them, with keys that are equal in each process."""
    cache = play.role_cache if hasattr(play, 'role_cache') else {name: roles.values() for name, roles in play.ROLE_CACHE.items()}
    return {(str(name), index): role for name, roles in cache.items() for index, role in enumerate(roles)}


class Memory:
    def __init__(self, variables: Any, inventory: Any, entries: list[tuple[str, str]]) -> None:
        self._variables = variables
        self._inventory = inventory
        self._calls: list[bytes] = []
        self._entries = dict(entries)
        restore = {
            'facts': variables.set_host_facts,
            'set_fact': variables.set_nonpersistent_facts,
            'include_vars': variables._vars_cache.__setitem__,
            'inventory': self._replay,
        }
        for key in self._entries:
            kind, name = json.loads(key)
            if kind in restore:
                restore[kind](name, self._read(kind, name))
        for method in INVENTORY_METHODS:
            wrap(inventory, method)(partial(self._record, method))

    def _record(self, method: str, original: Function, *args: Any, **kwargs: Any) -> Any:
        # A host refers to its groups, and through them to the whole inventory.
        self._calls.append(pickle.dumps((method, [Host(arg.name) if isinstance(arg, Host) else arg for arg in args], kwargs)))
        return original(*args, **kwargs)

    def _replay(self, _name: str, call: bytes) -> None:
        method, args, kwargs = pickle.loads(call)
        getattr(self._inventory, method)(*args, **kwargs)

    def restore_completed_roles(self, play: Any, hosts: list[str]) -> None:
        """A shared dependency runs once in a play, even if a typed role splits the play."""
        roles = cached_roles(play)
        for host in hosts:
            for key in self._read('completed', [play.name, host]) or []:
                if key in roles:
                    roles[key]._completed[host] = True

    def changes(self, play: Any, hosts: list[str]) -> list[list[str | bytes]]:
        """Unchanged entries are left out, so that they don't overwrite the entries of a parallel branch."""
        return [
            [json.dumps([kind, name]), base64.b64encode(pickle.dumps(value))]
            for kind, name, value in self._values(play, hosts) if (value or None) != (self._read(kind, name) or None)
        ]

    def _read(self, kind: str, name: object) -> Any:
        text = self._entries.get(json.dumps([kind, name]))
        return text and pickle.loads(base64.b64decode(text))

    def _values(self, play: Any, hosts: list[str]) -> Iterator[tuple[str, object, object]]:
        variables, inventory = self._variables, self._inventory
        for call in self._calls:
            yield 'inventory', uuid.uuid4().hex, call
        for host in {'localhost', *inventory.hosts, *variables._nonpersistent_fact_cache}:
            try:
                yield 'facts', host, variables._fact_cache.get(host) or {}
            except KeyError:
                yield 'facts', host, {}
            yield 'set_fact', host, variables._nonpersistent_fact_cache.get(host, {})
            yield 'include_vars', host, variables._vars_cache.get(host, {})
        for host in hosts:
            yield 'completed', [play.name, host], [key for key, role in cached_roles(play).items() if host in role._completed]
