"""What all hooks share, including the differences between the versions of Ansible."""
from ansible import template

# Since 2.19, only marked strings are templates.
HAS_DATA_TAGS = hasattr(template, 'trust_as_template')


def wrap(owner, name):
    """Replaces a method. The decorated function gets the original as its first argument."""
    def replace(function):
        original = getattr(owner, name)
        setattr(owner, name, lambda *args, **kwargs: function(original, *args, **kwargs))
    return replace


def trusted(text):
    return template.trust_as_template(text) if HAS_DATA_TAGS else text


def load_file(loader, path):
    return loader.load_from_file(path, **({'trusted_as_template': True} if HAS_DATA_TAGS else {}))


def action_of(task):
    return task.action.split('.')[-1]
