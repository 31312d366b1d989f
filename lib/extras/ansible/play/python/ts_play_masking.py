"""Masks the data of the stdout callback before it is formatted, so that counts and JSON stay intact. See masking.ts."""
from __future__ import annotations

import io
import logging
from contextlib import redirect_stdout
from types import SimpleNamespace
from typing import Any, Iterator

from ansible.executor.task_queue_manager import TaskQueueManager
from ansible.utils import display
from ts_play_hooks import Function, Setup, part, replaced, wrap
from ts_play_socket import require, to_json

RESULT_METHODS = [f'v2_runner_{kind}on_{status}' for kind in ('', 'item_') for status in ('ok', 'failed', 'skipped')]
# The names and counts of the recap that is being printed.
recap = SimpleNamespace(words=[])


def scalars_in(data: Any) -> Iterator[tuple[Any, Any]]:
    """Yields the container and the key of each string and number."""
    for key, value in data.items() if isinstance(data, dict) else enumerate(data):
        if isinstance(value, (dict, list)):
            yield from scalars_in(value)
        elif isinstance(value, (str, int, float)) and not isinstance(value, bool):
            yield data, key


def with_masked_result(original: Function, result: Any, *args: Any, **kwargs: Any) -> Any:
    """Each callback has its own copy of a result."""
    places = list(scalars_in(part(result, 'result')))
    texts = [str(data[key]) for data, key in places]
    for (data, key), text, masked in zip(places, texts, require(type='mask', texts=texts)['texts']):
        if masked != text:
            data[key] = masked
    return original(result, *args, **kwargs)


def mask_record(record: logging.LogRecord) -> bool:
    record.msg, record.args = require(type='mask', texts=[record.getMessage()], kept=recap.words)['texts'][0], ()
    return True


def install(setup: Setup) -> None:
    def print_recap(original: Function, stats: Any) -> None:
        words = list({str(word) for host in stats.processed for pair in stats.summarize(host).items() for word in pair})
        output = io.TextIOWrapper(io.BytesIO(), 'utf-8', 'replace', write_through=True)
        with redirect_stdout(output), replaced(recap, 'words', words):
            original(stats)
        print(setup['recapMark'] + to_json({'text': output.buffer.getvalue(), 'kept': words}))

    if display.logger:
        display.logger.addFilter(mask_record)
    elif not setup['showsOutput']:
        return

    @wrap(TaskQueueManager, 'load_callbacks')
    def load_callbacks(original: Function, queue: Any) -> None:
        is_first = not queue._callback_plugins
        original(queue)
        if is_first:
            # Since 2.19, the stdout callback is the first in the list.
            plugin = getattr(queue, '_stdout_callback', None) or queue._callback_plugins[0]
            wrap(plugin, 'v2_playbook_on_stats')(print_recap)
            for name in [*RESULT_METHODS, 'v2_runner_on_unreachable']:
                wrap(plugin, name)(with_masked_result)
