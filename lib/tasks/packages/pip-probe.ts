/**
 * Python code that prints the requirements that are not met, as JSON: `[requirement, installed version]`. Its argument has the wanted
 * state, the options of pip, and for each line of output a list of lines as in a requirements file.
 * It uses pip's own parser of requirements. `pip install --dry-run` would download packages,
 * and exists only from pip 22.2. Two more states are for packages from a path: `refresh` reinstalls the packages whose source has
 * changed, and `record` stores the checksums of their sources.
 */
export const PIP_PROBE = String.raw`
import hashlib, json, os, re, subprocess, sys, sysconfig
from importlib import metadata
from urllib.parse import unquote, urljoin
try:
    from pip._vendor.packaging.requirements import InvalidRequirement, Requirement
    from pip._vendor.packaging.utils import canonicalize_name
except ImportError:
    sys.exit(sys.executable + " has no pip: install python3-pip, or give the task a virtualenv")

state, options, *lists = json.loads(sys.argv[1])
installed = {}
for each in metadata.distributions():
    installed.setdefault(canonicalize_name(each.metadata["Name"] or ""), each)

def read(place):
    try:
        if "://" in place:
            from urllib.request import urlopen
            data = urlopen(place, timeout=20).read()
        else:
            data = open(place, "rb").read()
    except OSError as error:
        sys.exit("can't read %s: %s" % (place, error))
    text = re.sub(r"(?m)(^|[ \t])#.*", "", data.decode("utf-8-sig", "replace"))
    text = re.sub(r"\$[{](\w+)[}]", lambda found: os.environ.get(found[1], found[0]), text)
    return re.sub(r"\\\r?\n", "", text).splitlines()

def collect(rows, into, base):
    for row in map(str.strip, rows):
        nested = re.match(r"(?:--(r)equirement|-(r)|--constraint|-c)[\s=]*(.+)", row)
        row = re.sub(r"^(?:--editable|-e)[\s=]*|\s+--.*", "", row)
        if nested:
            place = urljoin(base, nested[3])
            collect(read(place), wanted if nested[1] or nested[2] else constraints, place)
        elif row and not row.startswith("-"):
            into.append(row)

def parse(text):
    try:
        return None if re.fullmatch(r"[^@]*\.(whl|zip|tar\.\w+)", text) else Requirement(text)
    except InvalidRequirement:
        if not re.search(r"/|^\.", text):
            sys.exit("'%s' is no requirement of pip" % text)

def applies(need, extras=()):
    return not need.marker or any(need.marker.evaluate({"extra": extra}) for extra in ["", *extras])

def location(text):
    text = unquote(re.sub(r"#.*|\[[\w, -]*\]$|(?<=://)[^/]*@", "", text))
    return text if re.match(r"(?!file:)[\w+]+://", text) else os.path.realpath(re.sub("^file://", "", text))

def comes_from(package, place):
    origin = json.loads(package.read_text("direct_url.json") or "{}")
    url, vcs = origin.get("url"), origin.get("vcs_info")
    if vcs:
        url = vcs["vcs"] + "+" + "@".join(filter(None, [url, vcs.get("requested_revision")]))
    return url and location(url) == location(place)

def is_met(need, seen):
    name = canonicalize_name(need.name)
    package = installed.get(name)
    if not package or (need.url and not comes_from(package, need.url)):
        return False
    bounds = [need] + [limit for limit in limits if canonicalize_name(limit.name) == name]
    if not all(bound.specifier.contains(package.version, True) for bound in bounds):
        return False
    key = (name, *sorted(need.extras))
    if key in seen or "--no-deps" in options:
        return True
    seen.add(key)
    return all(is_met(more, seen) for more in map(Requirement, package.requires or []) if applies(more, need.extras))

STAMP = "ts-play-source.1"
def local_source(package):
    origin = json.loads(package.read_text("direct_url.json") or "{}")
    if origin.get("url", "").startswith("file:") and "vcs_info" not in origin and not origin.get("dir_info", {}).get("editable"):
        return os.path.exists(location(origin["url"])) and location(origin["url"])

# A project directory may also hold logs and build output, so only code and installed files count.
def source_files(package):
    source, shipped = local_source(package), {each.name for each in package.files or []}
    found = [source] if os.path.isfile(source) else []
    for root, directories, names in os.walk(source):
        skipped = r"\..*|__pycache__|node_modules|.*\.egg-info" + ("|build|dist|target" if root == source else "")
        directories[:] = [each for each in directories if not re.fullmatch(skipped, each) and not os.path.exists(os.path.join(root, each, "pyvenv.cfg"))]
        found += [os.path.join(root, each) for each in names if each in shipped or re.search(r"\.(py|pyx|c|cpp|h|rs|toml|cfg|in)$", each)]
    return sorted(filter(os.path.isfile, found))

def checksum(package):
    total = hashlib.sha256()
    for path in source_files(package):
        total.update(os.fsencode(path) + b"\0")
        with open(path, "rb") as file:
            for chunk in iter(lambda: file.read(1 << 20), b""):
                total.update(chunk)
    return total.hexdigest()

def record_of(package):
    return next(each for each in package.files if each.match("*.dist-info/RECORD"))

def is_outdated(package):
    if package.read_text(STAMP):
        return package.read_text(STAMP) != checksum(package)
    installed_at = os.path.getctime(record_of(package).locate())
    return any(os.path.getctime(path) > installed_at for path in source_files(package))

def record(package):
    listing = record_of(package)
    if not package.read_text(STAMP):
        with open(listing.locate(), "a") as file:
            file.write("%s,,\n" % listing.with_name(STAMP))
    listing.locate().with_name(STAMP).write_text(checksum(package))

for given in lists:
    wanted, constraints = [], []
    collect(given, wanted, "")
    limits = [need for need in map(parse, constraints) if need and applies(need)]
    unmet = []
    for text in wanted:
        need = parse(text)
        if need and not applies(need):
            continue
        package = installed.get(canonicalize_name(need.name)) if need else next((p for p in installed.values() if comes_from(p, text)), None)
        is_local = package and (not need or need.url and comes_from(package, need.url)) and local_source(package)
        if state == "record":
            if is_local:
                record(package)
        elif state == "refresh":
            if is_local and is_outdated(package):
                subprocess.run([sys.executable, "-m", "pip", "--no-input", "install", "--force-reinstall", "--no-deps", "--no-cache-dir", *options, text], check=True)
        elif is_local and state != "absent" and is_outdated(package):
            unmet.append([text, "an older build of " + package.version])
        elif package if state == "absent" else not package or (need and not is_met(need, set())):
            unmet.append([re.sub(r"(?<=://)[^/]*@", "***@", text), package.version if package else "absent"])
    if unmet and sys.prefix == sys.base_prefix and os.path.exists(sysconfig.get_path("stdlib") + "/EXTERNALLY-MANAGED"):
        config = subprocess.run([sys.executable, "-m", "pip", "config", "list"], capture_output=True, text=True).stdout
        if "break-system-packages" not in " ".join([config, *options]):
            sys.exit("the system manages the packages of %s: give the task a virtualenv" % sys.executable)
    if state == "latest" and wanted and not unmet:
        from pip import __version__ as version
        if [int(part) for part in re.findall(r"\d+", version)] < [22, 2]:
            sys.exit("state: 'latest' needs pip 22.2, but %s has %s: first add a pip task with names: ['pip>=22.2']" % (sys.executable, version))
    if state not in ("record", "refresh"):
        print(json.dumps(unmet))
`;

/**
 * Python code that succeeds if one call of pip installs what a call for each list of requirements would: it replaces no package,
 * and no package is needed for two lists. Its arguments are the path of pip's report, and the lists as JSON.
 */
export const ARE_INDEPENDENT = `
import json, sys
from importlib import metadata
from pip._vendor.packaging.requirements import Requirement
from pip._vendor.packaging.utils import canonicalize_name

with open(sys.argv[1], encoding="utf-8") as file:
    new = {canonicalize_name(each["metadata"]["name"]): each["metadata"].get("requires_dist", []) for each in json.load(file)["install"]}
old = {canonicalize_name(each.metadata["Name"] or ""): each for each in metadata.distributions()}
if new.keys() & old.keys():
    sys.exit(1)
owners, seen = {}, set()
def follow(texts, extras, owner):
    for need in map(Requirement, texts):
        if need.marker and not any(need.marker.evaluate({"extra": extra}) for extra in ["", *extras]):
            continue
        name = canonicalize_name(need.name)
        if owners.setdefault(name, owner) != owner:
            sys.exit(1)
        key = (name, *sorted(need.extras))
        if key not in seen:
            seen.add(key)
            follow(old[name].requires or [] if name in old else new.get(name, []), need.extras, owner)
for owner, texts in enumerate(json.loads(sys.argv[2])):
    follow(texts, [], owner)
    if not any(owners.get(name) == owner for name in new):
        sys.exit(1)
`;
