"""Reports a module's arguments and `no_log` values. It follows runner.py, whose text the hashes in stored plans cover."""
import atexit
import copy
import json
import mmap
import sys
from typing import Any, Dict


def report_arguments(runner: Dict[str, Any]) -> None:
    execute, outcome_of = runner['execute'], runner['outcome_of']
    # The fork of a module writes its `no_log` values here, as lines of JSON. Unused pages take no memory.
    shared = mmap.mmap(-1, 1 << 26)

    def store(module: Any) -> None:
        shared.write(json.dumps(list(map(str, getattr(module, 'no_log_values', ())))).encode() + b'\n')

    def execute_call(call: Dict[str, Any], request: Dict[str, Any], cache: Any) -> None:
        from ansible.module_utils.basic import AnsibleModule
        shown, initialize, exit_json = copy.deepcopy(call), AnsibleModule.__init__, AnsibleModule.exit_json

        def initialize_and_store(module: Any, *args: Any, **kwargs: Any) -> None:
            # The module may add values later, and may be killed before it exits.
            atexit.register(store, module)
            initialize(module, *args, **kwargs)
            store(module)

        AnsibleModule.__init__ = initialize_and_store
        for path in call['secrets']:
            runner['put'](shown, path, '***')
        if request['check'] and request['diff']:
            AnsibleModule.exit_json = lambda module, **result: exit_json(module, ts_play_arguments=shown['args'], **result)
        execute(call, request, cache)

    def outcome_with_values(*output: Any) -> Dict[str, Any]:
        outcome, size = outcome_of(*output), shared.find(b'\0')
        values = [value for line in shared[:size].splitlines() for value in json.loads(line)]
        shared[:size] = bytes(size)
        # Before ansible-core 2.22, a module masks its result, except where it has escaped a value.
        is_masked = 'ansible.module_utils.secrets' not in sys.modules and not outcome['stdout'] and not outcome['stderr']
        return dict(outcome, noLog=[value for value in values if not is_masked or json.dumps(value) != f'"{value}"'])

    runner.update(execute=execute_call, outcome_of=outcome_with_values)


report_arguments(globals())
