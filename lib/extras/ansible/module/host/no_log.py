"""Follows runner.py, whose text the hashes in stored plans cover. Reports the `no_log` values that a module has not masked."""
import atexit
import json
import mmap
import sys
from typing import Any, Dict


def report_no_log(runner: Dict[str, Any]) -> None:
    """A module masks only its result, and since ansible-core 2.22 it leaves that to the controller too."""
    execute, outcome_of = runner['execute'], runner['outcome_of']
    # The fork of a module writes lines of JSON here. Unused pages take no memory.
    shared = mmap.mmap(-1, 1 << 26)

    def execute_call(*call: Any) -> None:
        from ansible.module_utils.basic import AnsibleModule
        initialize = AnsibleModule.__init__

        def store(module: Any) -> None:
            shared.write(json.dumps(list(map(str, getattr(module, 'no_log_values', ())))).encode() + b'\n')

        def initialize_and_store(module: Any, *args: Any, **kwargs: Any) -> None:
            # The module may add values later, and may be killed before it exits.
            atexit.register(store, module)
            initialize(module, *args, **kwargs)
            store(module)

        AnsibleModule.__init__ = initialize_and_store
        execute(*call)

    def outcome_with_values(*output: Any) -> Dict[str, Any]:
        outcome, size = outcome_of(*output), shared.find(b'\0')
        values = [value for line in shared[:size].splitlines() for value in json.loads(line)]
        shared[:size] = bytes(size)
        is_masked = 'ansible.module_utils.secrets' not in sys.modules and not outcome['stdout'] and not outcome['stderr']
        # A module does not recognize a value that it has escaped.
        return dict(outcome, noLog=[value for value in values if not is_masked or json.dumps(value) != f'"{value}"'])

    runner.update(execute=execute_call, outcome_of=outcome_with_values)


report_no_log(globals())
