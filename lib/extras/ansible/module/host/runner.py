"""Runs modules of Ansible on a host, each in a fork of one Python. lib/model/call.ts describes what it prints."""
import gc
import json
import os
import re
import runpy
import select
import signal
import site
import sys
import time
import types

# Characters in a line of output.
LINE = 500000
# Characters that are kept of what a module prints beside its result.
NOISE = 20000


def main(cache_source, request, *secrets):
    begun = time.monotonic()
    request = json.loads(request.decode('utf-8'))
    secrets = iter(secrets)
    files = types.ModuleType('cache')
    exec(cache_source, files.__dict__)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    cache, parent = None, os.getpid()
    try:
        try:
            cache = files.Cache()
            lacking = fill(cache, request)
        except OSError as error:
            return answer({'problem': 'cache', 'stderr': str(error)})
        if lacking:
            return say('call? ' + ' '.join(lacking))
        paths = python_paths()
        installed = stamps(paths)
        preload(cache.path(request['core']))
        environment = {}
        for call in request['calls']:
            environment = reload_environment(environment)
            own = [put(call, path, next(secrets).decode('utf-8')) for path in call['secrets']]
            enter(files.home(), files.home(request.get('login')), call.get('folder'))
            outcome = outcome_of(*run(call, request, cache))
            answer(masked(outcome, own))
            if (outcome['failed'] and not request['check']) or time.monotonic() - begun > request['seconds']:
                break
            # Only a new Python finds new folders of packages, and fits an upgraded library.
            if stamps(paths) != installed:
                break
    finally:
        if cache and os.getpid() == parent:
            cache.close()


def fill(cache, request):
    """Returns the packages that are neither in the cache nor in the request."""
    keys = {request['core']} | {call['package'] for call in request['calls']}
    lacking = sorted(key for key in keys if not cache.use(key))
    for key in set(lacking) & set(request['packed']):
        cache.add(key, request['packed'][key])
    cache.tidy(bool(request['packed']))
    return [key for key in lacking if key not in request['packed']]


def python_paths():
    """The interpreter, and the folders in which it has looked for packages. Old virtual environments have another `site`."""
    return [sys.executable, site.USER_SITE or '', *sys.path, *getattr(site, 'getsitepackages', list)()]


def stamps(paths):
    return [os.path.exists(path) and os.stat(path).st_ctime_ns for path in paths]


def reload_environment(earlier):
    """Ansible starts sudo for each module, which reads /etc/environment if it has pam_env. Returns the file's variables."""
    try:
        with open('/etc/pam.d/sudo', 'rb') as pam, open('/etc/environment', 'rb') as file:
            text = file.read() if 'SUDO_USER' in os.environ and re.search(br'(?m)^[^#\n]*pam_env', pam.read()) else b''
    except OSError:
        text = b''
    settings = re.findall(br"""(?m)^[ \t]*(?:export )?(\w+)=(["']?)([^#\n\0]*?)\2(?:#.*)?$""", text)
    current = {name: value for name, _, value in settings if name != b'PATH'}
    for name in earlier:
        os.environb.pop(name, None)
    os.environb.update(current)
    return current


def enter(*folders):
    """Goes to the last one that this user can enter. In Ansible, become does not change the folder."""
    for folder in filter(None, folders):
        try:
            os.chdir(folder)
        except OSError:
            pass


def preload(core):
    sys.path.insert(0, core)
    try:
        import ansible.module_utils.basic
    except BaseException:
        pass  # The first module fails with the same error.
    getattr(gc, 'freeze', lambda: None)()


def put(value, path, secret):
    for step in path[:-1]:
        value = value[step]
    value[path[-1]] = secret
    return secret


def run(call, request, cache):
    """Returns the exit code, stdout and stderr of the module."""
    pipes = [os.pipe(), os.pipe()]
    pid = os.fork()
    if pid == 0:
        signal.signal(signal.SIGTERM, signal.SIG_DFL)
        cache.release()
        for number, (reading, writing) in enumerate(pipes, 1):
            os.dup2(writing, number)
            os.close(reading)
            os.close(writing)
        execute(call, request, cache)
        sys.exit(0)
    for _, writing in pipes:
        os.close(writing)
    output = {reading: [] for reading, _ in pipes}
    status = collect(pid, output)
    for reading in output:
        os.close(reading)
    code = os.WEXITSTATUS(status) if os.WIFEXITED(status) else 128 + os.WTERMSIG(status)
    return [code] + [b''.join(output[reading]).decode('utf-8', 'replace') for reading, _ in pipes]


def collect(pid, output):
    """Reads until the module has ended: a daemon that it has started may keep the pipes open."""
    waiting = list(output)
    while waiting:
        ended, status = os.waitpid(pid, os.WNOHANG)
        for reading in select.select(waiting, [], [], 0 if ended else 0.1)[0]:
            output[reading].append(os.read(reading, 1 << 20))
            if not output[reading][-1]:
                waiting.remove(reading)
        if ended:
            return status
    return os.waitpid(pid, 0)[1]


def execute(call, request, cache):
    import ansible.module_utils
    from ansible.module_utils import basic
    from ansible.module_utils.common.parameters import PASS_VARS
    folder = cache.path(call['package'])
    os.environ.update((name, str(value)) for name, value in call['env'].items())
    sys.path.insert(0, folder)
    ansible.__path__.insert(0, os.path.join(folder, 'ansible'))
    ansible.module_utils.__path__.insert(0, os.path.join(folder, 'ansible', 'module_utils'))
    settings = {
        'check_mode': request['check'],
        'diff': request['diff'],
        # Otherwise the module writes its arguments to the journal.
        'no_log': True,
        'module_name': call['name'],
        'version': ansible.__version__,
        'tmpdir': cache.temp,
        'remote_tmp': cache.temp,
        'tracebacks_for': ['error'],
    }
    args = dict(call['args'])
    args.update(('_ansible_' + name, value) for name, value in settings.items() if name in PASS_VARS)
    basic._ANSIBLE_ARGS = json.dumps({'ANSIBLE_MODULE_ARGS': args}).encode()
    basic._ANSIBLE_PROFILE = 'legacy'
    # With these, a module can start itself again in the system's Python.
    names = {'_module_fqn': call['module'], '_modlib_path': folder}
    runpy.run_module(call['module'], init_globals=names, run_name='__main__', alter_sys=True)


def outcome_of(code, stdout, stderr):
    result, noise, end = None, stdout, 0
    decoder = json.JSONDecoder(parse_constant=str)
    for start in (found.end() - 1 for found in re.finditer(r'(?m)^[ \t]*\{', stdout)):
        try:
            # A module that has caught its own exit prints a second result.
            if start >= end and not (result and result.get('failed')):
                result, end = decoder.raw_decode(stdout, start)
                noise = stdout[:start] + stdout[end:]
        except ValueError:
            pass
    if result is not None:
        result.pop('invocation', None)
    return {
        'result': result,
        'failed': result is None or bool(result.get('failed', result.get('rc', 0) not in (0, '0'))),
        'code': code,
        'stdout': noise.strip()[-NOISE:],
        'stderr': stderr.strip()[-NOISE:],
        'python': '%s (%d.%d)' % ((sys.executable,) + sys.version_info[:2]),
    }


def masked(outcome, secrets):
    """Puts the number of each secret between two marks in its place: output also goes to a log on the host."""
    known = sorted(filter(None, secrets), key=len, reverse=True)
    if not known:
        return outcome
    mark = '<%d>' % int.from_bytes(os.urandom(8), 'big')
    pattern = re.compile('|'.join(map(re.escape, known)))

    def hide(value):
        if isinstance(value, dict):
            return {key: hide(item) for key, item in value.items()}
        if isinstance(value, list):
            return [hide(item) for item in value]
        if not isinstance(value, str):
            return value
        return pattern.sub(lambda found: '%s%d%s' % (mark, secrets.index(found.group()), mark), value)

    return dict(hide(outcome), mark=mark)


def answer(outcome):
    text = json.dumps(outcome)
    for start in range(0, len(text), LINE):
        say(('call+ ' if start + LINE < len(text) else 'call= ') + text[start:start + LINE])


def say(line):
    sys.stdout.write(line + '\n')
    sys.stdout.flush()
