"""Follows runner.py in a dry run with diffs. It is separate, because the hashes in stored plans cover the text of runner.py."""
import copy
from typing import Any, Dict


def return_arguments(runner: Dict[str, Any]) -> None:
    """Adds the arguments to each result. Only the module knows which have `no_log`, and it masks or reports their values."""
    execute = runner['execute']

    def execute_call(call: Dict[str, Any], *rest: Any) -> None:
        from ansible.module_utils.basic import AnsibleModule
        shown, exit_json = copy.deepcopy(call), AnsibleModule.exit_json
        for path in call['secrets']:
            runner['put'](shown, path, '***')
        AnsibleModule.exit_json = lambda module, **result: exit_json(module, ts_play_arguments=shown['args'], **result)
        execute(call, *rest)

    runner['execute'] = execute_call


return_arguments(globals())
