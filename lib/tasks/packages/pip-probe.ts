/**
 * Python code that prints the requirements that are not met, as JSON: `[requirement, installed version]`. Its argument has the wanted
 * state, the options of pip, and lines as in a requirements file. It uses pip's own parser of requirements. `pip install --dry-run` would download packages,
 * and exists only from pip 22.2.
 */
export const PIP_PROBE = String.raw`
import json, os, re, subprocess, sys, sysconfig
from importlib import metadata
from urllib.parse import unquote, urljoin
try:
    from pip._vendor.packaging.requirements import InvalidRequirement, Requirement
    from pip._vendor.packaging.utils import canonicalize_name
except ImportError:
    sys.exit(sys.executable + " has no pip: install python3-pip, or give the task a virtualenv")

state, options, given = json.loads(sys.argv[1])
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

wanted, constraints = [], []
def collect(rows, into, base):
    for row in map(str.strip, rows):
        nested = re.match(r"(?:--(r)equirement|-(r)|--constraint|-c)[\s=]*(.+)", row)
        row = re.sub(r"^(?:--editable|-e)[\s=]*|\s+--.*", "", row)
        if nested:
            place = urljoin(base, nested[3])
            collect(read(place), wanted if nested[1] or nested[2] else constraints, place)
        elif row and not row.startswith("-"):
            into.append(row)
collect(given, wanted, "")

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

limits = [need for need in map(parse, constraints) if need and applies(need)]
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

unmet = []
for text in wanted:
    need = parse(text)
    if need and not applies(need):
        continue
    package = installed.get(canonicalize_name(need.name)) if need else next((p for p in installed.values() if comes_from(p, text)), None)
    if package if state == "absent" else not package or (need and not is_met(need, set())):
        unmet.append([re.sub(r"(?<=://)[^/]*@", "***@", text), package.version if package else "absent"])
if unmet and sys.prefix == sys.base_prefix and os.path.exists(sysconfig.get_path("stdlib") + "/EXTERNALLY-MANAGED"):
    config = subprocess.run([sys.executable, "-m", "pip", "config", "list"], capture_output=True, text=True).stdout
    if "break-system-packages" not in " ".join([config, *options]):
        sys.exit("the system manages the packages of %s: give the task a virtualenv" % sys.executable)
print(json.dumps(unmet))
`;
