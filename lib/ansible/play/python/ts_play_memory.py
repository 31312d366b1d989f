"""Carries what tasks have set from one ansible-playbook of a run to the next. ts-play keeps the entries in memory only."""
import base64
import json
import pickle
import uuid

from ansible.inventory.host import Host


def cached_roles(play):
    """The role objects in which Ansible records that a host has run them, with keys that are equal in each process."""
    cache = play.role_cache if hasattr(play, 'role_cache') else {name: roles.values() for name, roles in play.ROLE_CACHE.items()}
    return {(str(name), index): role for name, roles in cache.items() for index, role in enumerate(roles)}


class Memory:
    def __init__(self, variables, entries):
        self._variables = variables
        self._inventory = inventory = variables._inventory
        self._entries = dict(entries)
        restore = {
            'facts': variables.set_host_facts,
            'set_fact': variables.set_nonpersistent_facts,
            'include_vars': variables._vars_cache.__setitem__,
            'add_host': lambda _, info: inventory.add_dynamic_host(info, {}),
            'group_by': lambda _, pair: inventory.add_dynamic_group(Host(pair[0]), pair[1]),
        }
        for key in self._entries:
            kind, name = json.loads(key)
            if kind in restore:
                restore[kind](name, self._read(kind, name))
        self._restored = len(inventory._cached_dynamic_hosts), len(inventory._cached_dynamic_grouping)

    def restore_completed_roles(self, play, hosts):
        """A shared dependency runs once in a play, even if a typed role splits the play."""
        roles = cached_roles(play)
        for host in hosts:
            for key in self._read('completed', [play.name, host]) or []:
                if key in roles:
                    roles[key]._completed[host] = True

    def changes(self, play, hosts):
        """Unchanged entries are left out, so that they don't overwrite the entries of a parallel branch."""
        return [
            [json.dumps([kind, name]), base64.b64encode(pickle.dumps(value))]
            for kind, name, value in self._values(play, hosts) if (value or None) != (self._read(kind, name) or None)
        ]

    def _read(self, kind, name):
        text = self._entries.get(json.dumps([kind, name]))
        return text and pickle.loads(base64.b64decode(text))

    def _values(self, play, hosts):
        variables, inventory = self._variables, self._inventory
        for info in inventory._cached_dynamic_hosts[self._restored[0]:]:
            yield 'add_host', uuid.uuid4().hex, info
        for host, result in inventory._cached_dynamic_grouping[self._restored[1]:]:
            yield 'group_by', uuid.uuid4().hex, (host.name, {key: result[key] for key in ('add_group', 'parent_groups')})
        for host in {'localhost', *inventory.hosts, *variables._nonpersistent_fact_cache}:
            try:
                yield 'facts', host, variables._fact_cache.get(host) or {}
            except KeyError:
                yield 'facts', host, {}
            yield 'set_fact', host, variables._nonpersistent_fact_cache.get(host, {})
            yield 'include_vars', host, variables._vars_cache.get(host, {})
        for host in hosts:
            yield 'completed', [play.name, host], [key for key, role in cached_roles(play).items() if host in role._completed]
