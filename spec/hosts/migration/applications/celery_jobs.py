"""Celery: each task calls retry() once, and each second one has a countdown."""
import time

from celery import Celery, signals

import ledger

app = Celery("jobs", broker=f"amqp://{ledger.LOGIN}:{ledger.PASSWORD}@{ledger.HOST}:{ledger.PORT}/{ledger.VHOST}")
app.conf.task_default_queue = ledger.QUEUE
app.conf.broker_transport_options = {"confirm_publish": True}
# Otherwise a task is lost if it calls retry() while no broker takes it.
app.conf.task_acks_late = True


@app.task(bind=True, name="job")
def run(self, job):
    if self.request.retries == 0:
        time.sleep(0.4)
        raise self.retry(countdown=1)
    ledger.note("done", job)


def work():
    signals.worker_ready.connect(ledger.ready)
    app.worker_main(["worker", "--concurrency", "2", "--hostname", f"{ledger.QUEUE}@spec"])


def send(job):
    run.apply_async([job], countdown=ledger.DELAY if job % 2 else None)


ledger.main(work, lambda: send)
