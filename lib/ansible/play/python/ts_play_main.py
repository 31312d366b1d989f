"""Runs the user's ansible-playbook with the hooks of ts-play. Arguments: the directory of the package ansible, then the command line."""
import os
import sys

# They override ansible.cfg, because ts-play shows the run.
SETTINGS = {
    'ANSIBLE_STDOUT_CALLBACK': 'ts_play',
    'ANSIBLE_VAULT_ID_MATCH': '',
    'ANSIBLE_ENABLE_TASK_DEBUGGER': 'false',
    'ANSIBLE_RETRY_FILES_ENABLED': 'false',
    'ANSIBLE_FORCE_COLOR': 'false',
    'ANSIBLE_NOCOLOR': 'true',
    'ANSIBLE_LOCAL_TEMP': os.path.join(os.path.dirname(__file__), 'tmp'),
}


def import_ansible():
    """Ansible reads its settings on import. Commands on the controller, such as ansible-vault, get the user's environment."""
    original = {name: os.environ[name] for name in SETTINGS if name in os.environ}
    os.environ.update(SETTINGS)
    from ansible.cli import playbook
    for name in SETTINGS:
        del os.environ[name]
    os.environ.update(original)
    return playbook


def main():
    _, site, *sys.argv = sys.argv
    sys.path[:0] = [path for path in (os.path.dirname(__file__), site) if path not in sys.path]
    playbook = import_ansible()
    import ts_play_connections, ts_play_inventory, ts_play_plays, ts_play_secrets, ts_play_socket
    setup = ts_play_socket.require(type='setup')
    for hooks in (ts_play_secrets, ts_play_inventory, ts_play_connections, ts_play_plays):
        hooks.install(setup)
    playbook.main()


if __name__ == '__main__':
    main()
