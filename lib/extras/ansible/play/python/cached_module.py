"""Runs on a host, in a new Python for each module. It starts a module as Ansible's wrapper does, but from the cache."""
import gc
import os
import runpy
import sys


def find_package(cache_source: str, key: str, packed: 'str | None') -> 'str | None':
    """Returns the directory of a module's files, which stays locked until the process ends."""
    # Imports create no garbage.
    gc.disable()
    library = type(sys)('cache')
    exec(cache_source, vars(library))
    if not os.path.isdir(os.path.join(library.home(), '.cache')):
        # A later task may need an empty home directory, for example to clone into it.
        vars(library)['home'] = lambda: ''
    # Other users need access to the parent directory of the cache. The module gets the host's umask.
    umask = os.umask(0o022)
    cache = library.Cache()
    try:
        if packed:
            cache.add(key, packed)
            cache.tidy(True)
        return str(cache.path(key)) if cache.use(key) else None
    finally:
        cache.close()
        os.umask(umask)


def run_module(path: str, name: str, params: str, profile: 'str | None', secrets: 'list[str] | None') -> None:
    """Ansible passes a serialization profile since 2.19, and the secrets to mask since 2.22."""
    sys.path.insert(0, path)
    from ansible.module_utils import basic
    if hasattr(gc, 'freeze'):
        gc.freeze()
    gc.enable()
    if profile:
        from ansible.module_utils._internal._ansiballz import _loader
        more = {} if secrets is None else {'secrets': frozenset(secrets)}
        _loader.run_module(json_params=params.encode(), profile=profile, module_fqn=name, modlib_path=path, extensions={}, **more)
        return
    basic._ANSIBLE_ARGS = params.encode()
    runpy.run_module(name, {'_module_fqn': name, '_modlib_path': path}, '__main__', alter_sys=True)
    print('{"msg": "New-style module did not handle its own exit", "failed": true}')
    sys.exit(1)
