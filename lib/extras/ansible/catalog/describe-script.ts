/** For `askAnsible`: takes names, and returns for each a `Module` with the paths that decide it, or a `Problem`. */
export const DESCRIBE = String.raw`
import re
from ansible.utils.plugin_docs import get_plugin_docs

ROOTS = [str(path) for path in AnsibleCollectionConfig.collection_paths]
IMPORT = re.compile(r'^[ \t]*from +([\w.]+) +import +(\([^)]*\)|.*)', re.M)
USES_ANSIBLE = re.compile(r'^[ \t]*(?:from|import) +(?:ansible\.|ansible_collections\.|\.\.+)[\w.]*module_utils', re.M)
CONNECTION = re.compile(r'^[ \t]*from +ansible\.module_utils\.connection +import', re.M)

def source_of(path):
    with open(path, encoding='utf-8', errors='replace') as file:
        return file.read()

def prose(value):
    return '\n'.join(map(str, value)) if isinstance(value, list) else str(value or '')

def listed(value):
    return list(value) if isinstance(value, (list, dict)) else [value]

def fields(documented, below):
    found = {}
    for name, doc in (documented.items() if isinstance(documented, dict) else []):
        doc = doc if isinstance(doc, dict) else {}
        field = {'type': str(doc.get('type') or 'raw'), 'description': prose(doc.get('description'))}
        field.update({key: str(doc[key]) for key in ('elements', 'returned') if doc.get(key)})
        field.update({key: listed(doc[key]) for key in ('choices', 'aliases') if doc.get(key)})
        if doc.get('required') is True:
            field['required'] = True
        if doc.get('default') is not None:
            field['default'] = doc['default']
        if doc.get(below):
            field['options'] = fields(doc[below], below)
        found[str(name)] = field
    return found

def documentation(name, is_own):
    try:
        doc, _, returns, _ = get_plugin_docs(name, 'module', loader.module_loader, loader.fragment_loader, False)
    except Exception:
        return {'summary': '', 'returns': {}, 'checkMode': 'unknown'}
    support = ((doc.get('attributes') or {}).get('check_mode') or {}).get('support')
    found = {
        'summary': prose(doc.get('short_description')),
        'returns': fields(returns, 'contains'),
        'checkMode': support if support in ('full', 'partial', 'none') else 'unknown',
    }
    if doc.get('options') or not is_own:
        found['options'] = fields(doc.get('options'), 'suboptions')
    if isinstance(doc.get('deprecated'), dict):
        found['deprecation'] = ' '.join(prose(doc['deprecated'].get(key)) for key in ('why', 'alternative')).strip()
    return found

def needs_device(path, seen):
    if path in seen or not os.path.isfile(path):
        return False
    seen.add(path)
    source = source_of(path)
    if CONNECTION.search(source):
        return True
    for package, names in IMPORT.findall(source):
        dots = len(package) - len(package.lstrip('.'))
        bases = [os.path.join(path, *['..'] * dots)] if dots else ROOTS if package.startswith('ansible_collections.') else []
        for base in bases:
            stem = os.path.normpath(os.path.join(base, *package.split('.')))
            files = [stem] + [os.path.join(stem, name) for name in ['__init__'] + re.findall(r'\w+', names)]
            if any(needs_device(file + '.py', seen) for file in files):
                return True
    return False

def collection_folders(name, roots):
    return [os.path.join(root, 'ansible_collections', *name.split('.')[:2]) for root in roots]

def names_in(folders, prefix):
    files = [file for folder in folders if os.path.isdir(folder) for file in os.listdir(folder)]
    return sorted({prefix + file[:-3] for file in files if file.endswith('.py') and not file.startswith('_')})

def missing(name):
    collection = '.'.join(name.split('.')[:2])
    if name.count('.') < 2 or collection in ('ansible.builtin', 'ansible.legacy'):
        prefix = collection + '.' if name.count('.') > 1 else ''
        return {'problem': 'unknown', 'name': name, 'known': names_in(loader.module_loader._get_paths(), prefix)}
    folders = [folder for folder in collection_folders(name, ROOTS) if os.path.isdir(folder)]
    known = names_in([os.path.join(folder, 'plugins', 'modules') for folder in folders[:1]], collection + '.')
    return {'problem': 'unknown' if folders else 'collection', 'name': name, 'known': known}

def watched(path, names):
    own = [os.path.join(folder, 'collections') for folder in request['folders']]
    configured = [re.sub(r'/ansible_collections/?$', '', root) for root in constants.COLLECTIONS_PATHS]
    roots = own + configured + ROOTS + sys.path
    paths = [path, os.path.dirname(path)] + [os.path.splitext(path)[0] + end for end in ('.yml', '.yaml')]
    for name in names:
        if name.count('.') > 1 and not name.startswith(('ansible.builtin.', 'ansible.legacy.')):
            for folder in collection_folders(name, roots):
                parts = ['MANIFEST.json', 'meta/runtime.yml', 'plugins/action'] if os.path.isdir(folder) else []
                paths += [folder] + [os.path.join(folder, part) for part in parts]
        else:
            paths += constants.DEFAULT_MODULE_PATH + constants.DEFAULT_ACTION_PLUGIN_PATH
            paths += loader.module_loader._get_paths() + loader.action_loader._get_paths()
            paths += [os.path.join(folder, 'library') for folder in request['folders']]
    loaded = [str(vars(module).get('__file__')) for name, module in list(sys.modules.items()) if 'doc_fragments.' in name]
    return sorted({str(path) for path in paths + loaded + own})

def describe(asked):
    context = loader.module_loader.find_plugin_with_context(asked)
    chain = [asked] + list(context.redirect_list)
    if not context.resolved:
        return {'problem': 'action', 'name': asked} if loader.action_loader.has_plugin(asked) else missing(chain[-1])
    path = str(context.plugin_resolved_path)
    collection = context.plugin_resolved_collection or 'ansible.legacy'
    stem = os.path.splitext(os.path.basename(path))[0]
    if collection in ('ansible.builtin', 'ansible.legacy'):
        name = collection + '.' + stem
        python_name = name.replace('ansible.builtin.', 'ansible.modules.')
    else:
        inner = os.path.splitext(path)[0].rpartition('/plugins/modules/')[2].replace('/', '.')
        name = collection + '.' + inner
        python_name = 'ansible_collections.' + collection + '.plugins.modules.' + inner
    if path.endswith('.ps1'):
        return {'problem': 'powershell', 'name': name}
    read = set()
    if needs_device(path, read):
        return {'problem': 'device', 'name': name}
    if context.action_plugin or any(loader.action_loader.has_plugin(each) for each in (asked, name)):
        return {'problem': 'action', 'name': name}
    if not USES_ANSIBLE.search(source_of(path)):
        return {'problem': 'foreign' if collection == 'ansible.legacy' or not path.endswith('.py') else 'action', 'name': name}
    utils = [os.path.join(folder, 'module_utils') for folder in request['folders']] + constants.DEFAULT_MODULE_UTILS_PATH
    module = dict(documentation(asked, collection == 'ansible.legacy'), name=name, file=path, pythonName=python_name)
    module.update(collectionPaths=ROOTS, moduleUtilsPaths=[folder for folder in utils if os.path.isdir(folder)])
    if context.deprecation_warnings:
        module.setdefault('deprecation', re.sub(r'^\S+ has been deprecated\. ', '', context.deprecation_warnings[0]))
    absent = [folder for folder in utils if not os.path.isdir(folder)]
    return {'value': module, 'watched': watched(path, chain + [name]) + absent}

def attempt(name):
    try:
        return describe(name)
    except Exception as error:
        return {'problem': 'error', 'name': name, 'message': str(error)}

def answer(names):
    return [attempt(name) for name in names]
`;
