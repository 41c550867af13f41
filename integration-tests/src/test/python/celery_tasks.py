# SPDX-License-Identifier: Apache-2.0
"""Debian's python3-celery with one node as its broker and its backend. PORT, TOKEN."""

import os

from celery import Celery, chord, group
from celery.contrib.testing.worker import start_worker

url = f"redis://default:{os.environ['TOKEN']}@127.0.0.1:{os.environ['PORT']}/8"
app = Celery("tasks", broker=url, backend=url)
app.conf.update(broker_connection_retry_on_startup=True, worker_hijack_root_logger=False)
tries = []


@app.task
def add(a, b):
    return a + b


@app.task
def total(numbers):
    return sum(numbers)


@app.task(bind=True, max_retries=2)
def stubborn(self):
    tries.append(self.request.retries)
    if len(tries) < 3:
        raise self.retry(countdown=0.1)
    return "done"


@app.task
def failing():
    raise ValueError("no")


def tasks_run():
    assert [result.get(timeout=60) for result in [add.delay(i, 1) for i in range(20)]] == list(range(1, 21))


def one_is_for_later():
    assert add.apply_async((2, 3), countdown=1).get(timeout=60) == 5


def some_are_gathered():
    assert group(add.s(i, i) for i in range(5))().get(timeout=60) == [0, 2, 4, 6, 8]
    assert chord((add.s(i, i) for i in range(5)), total.s())().get(timeout=60) == 20


def what_fails_is_tried_again():
    assert stubborn.delay().get(timeout=60) == "done" and tries == [0, 1, 2]


def a_failure_is_told():
    assert isinstance(failing.delay().get(timeout=60, propagate=False), ValueError)


CHECKS = [tasks_run, one_is_for_later, some_are_gathered, what_fails_is_tried_again, a_failure_is_told]

with start_worker(app, perform_ping_check=False, pool="solo", loglevel="CRITICAL"):
    for check in CHECKS:
        check()
        print(check.__name__)
print(f"{len(CHECKS)} of {len(CHECKS)} checks passed", flush=True)
