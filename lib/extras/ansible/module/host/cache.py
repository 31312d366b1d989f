"""The files of Ansible on a host: one private folder for each user, with one package for each hash."""
import base64
import fcntl
import json
import os
import pwd
import shutil
import stat
import time
import zlib

# The number is the version of the layout.
NAME = 'ansible-1'
LIST = '.files'
MAX_BYTES = 32 * 1024 * 1024
MIN_PACKAGE_BYTES = 64 * 1024
MAX_DAYS = 30
UID = os.geteuid()


def home(user=None):
    try:
        return (pwd.getpwnam(user) if user else pwd.getpwuid(UID)).pw_dir
    except KeyError:
        return '/nonexistent'


def is_safe(path):
    """Whether no other user can replace what is in this folder."""
    found = os.lstat(path)
    is_open = found.st_mode & 0o022 and not found.st_mode & stat.S_ISVTX
    if not stat.S_ISDIR(found.st_mode) or found.st_uid not in (0, UID) or is_open:
        return False
    return path == '/' or is_safe(os.path.dirname(path))


def is_private(path):
    found = os.lstat(path)
    return stat.S_ISDIR(found.st_mode) and found.st_uid == UID and not found.st_mode & 0o077


def in_cache(base):
    path, name = os.path.split(os.path.realpath(base))
    for part, mode in ((name, 0o700), ('ts-play', 0o755), (NAME, 0o700)):
        if not is_safe(path):
            raise OSError('other users can change ' + path)
        path = os.path.join(path, part)
        try:
            os.mkdir(path, mode)
        except FileExistsError:
            pass
    if not is_private(path):
        raise OSError(path + ' is not private')
    return path


def in_shared(base):
    if os.stat(base).st_mode & (0o002 | stat.S_ISVTX) == 0o002:
        raise OSError('other users can rename the files in ' + base)
    prefix = 'ts-play-%s-' % NAME
    paths = [os.path.join(base, name) for name in sorted(os.listdir(base)) if name.startswith(prefix)]
    return next(filter(is_private, paths), None) or new_folder(base, prefix)


def new_folder(parent, prefix):
    path = os.path.join(parent, prefix + base64.b16encode(os.urandom(8)).decode())
    os.mkdir(path, 0o700)
    return path


def lock(path, how, is_needed=False):
    """Returns the descriptor that holds the lock; None if another process has it, or the folder is gone."""
    try:
        descriptor = os.open(path, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW)
    except OSError:
        return None
    try:
        fcntl.flock(descriptor, how)
    except OSError as error:
        # Any other error is that of a file system without such locks.
        if is_needed or isinstance(error, BlockingIOError):
            os.close(descriptor)
            return None
    return descriptor


class Cache:
    """A folder that is in use has a shared lock, so other runs leave it alone."""

    def __init__(self):
        self.locks = []
        usual = '/var/cache' if UID == 0 else os.path.join(home(), '.cache')
        bases = [base for base in (os.environ.get('XDG_CACHE_HOME', ''), usual) if os.path.isabs(base)]
        errors = []
        for find, base in [(in_cache, base) for base in bases] + [(in_shared, '/var/tmp'), (in_shared, '/tmp')]:
            try:
                self.folder = find(base)
                self.temp = new_folder(self.folder, '.temp-')
                self.locks.append(lock(self.temp, fcntl.LOCK_SH))
                return
            except OSError as error:
                errors.append(str(error))
        raise OSError('\n'.join(errors))

    def path(self, key):
        return os.path.join(self.folder, key)

    def use(self, key):
        """Whether the package is there, and whole: a crash or a cleaner of old files may have damaged it."""
        path = self.path(key)
        self.locks.append(lock(path, fcntl.LOCK_SH))
        try:
            if any(os.stat(os.path.join(path, name)).st_size != size for name, size in sizes(path).items()):
                return False
            os.utime(path)
            return True
        except (OSError, ValueError):
            return False

    def add(self, key, packed):
        files = json.loads(zlib.decompress(base64.b64decode(packed)).decode('utf-8'))
        files[LIST] = json.dumps({name: len(text) for name, text in files.items()})
        new = new_folder(self.temp, 'new-')
        for name, text in files.items():
            os.makedirs(os.path.dirname(os.path.join(new, name)), exist_ok=True)
            with open(os.path.join(new, name), 'wb') as file:
                file.write(text.encode('latin-1'))
        self.locks.append(lock(new, fcntl.LOCK_SH))
        for _ in range(3):
            try:
                return os.rename(new, self.path(key))
            except OSError:
                # Another run was faster, or the old one is damaged.
                if self.use(key):
                    return None
                self.discard(self.path(key))
        return os.rename(new, self.path(key))

    def discard(self, path):
        try:
            os.rename(path, os.path.join(new_folder(self.temp, 'old-'), 'folder'))
        except FileNotFoundError:
            pass

    def tidy(self, has_grown):
        """Removes what killed runs have left, and the packages that were not used for the longest time."""
        total = 0
        paths = [self.path(name) for name in os.listdir(self.folder)]
        for used, path in sorted(((last_use(path), path) for path in paths), reverse=True):
            age = time.time() - used
            if os.path.basename(path).startswith('.'):
                # A new one may not have its lock yet.
                is_due = age > 60 and path != self.temp
            else:
                total += size_of(path) if has_grown else 0
                is_due = total > MAX_BYTES or age > MAX_DAYS * 86400
            descriptor = lock(path, fcntl.LOCK_EX | fcntl.LOCK_NB, age < 86400) if is_due else None
            if descriptor is not None:
                self.discard(path)
                os.close(descriptor)

    def release(self):
        while self.locks:
            descriptor = self.locks.pop()
            if descriptor is not None:
                os.close(descriptor)

    def close(self):
        shutil.rmtree(self.temp, ignore_errors=True)


def sizes(path):
    with open(os.path.join(path, LIST)) as file:
        return json.load(file)


def size_of(path):
    try:
        return max(MIN_PACKAGE_BYTES, sum(sizes(path).values()))
    except (OSError, ValueError):
        return MIN_PACKAGE_BYTES


def last_use(path):
    try:
        return os.lstat(path).st_mtime
    except OSError:
        return 0
