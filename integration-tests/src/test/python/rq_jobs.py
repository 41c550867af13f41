# SPDX-License-Identifier: Apache-2.0
"""Debian's python3-rq: jobs in queues, and workers that wait for them. PORT, TOKEN."""

import datetime
import operator
import os
import threading
import time

import redis
from rq import Queue, Retry, SimpleWorker
from rq.registry import FailedJobRegistry, ScheduledJobRegistry

connection = redis.Redis(
    host="127.0.0.1", port=int(os.environ["PORT"]), username="default", password=os.environ["TOKEN"], db=7)


def queue(name):
    return Queue(name, connection=connection)


def work(*queues, **how):
    return SimpleWorker(list(queues), connection=connection).work(logging_level="ERROR", **how)


def jobs_are_done_and_tell_their_results():
    plain = queue("plain")
    jobs = [plain.enqueue(operator.add, i, 1) for i in range(50)]
    assert len(plain) == 50
    assert work(plain, burst=True)
    assert [job.result for job in jobs] == list(range(1, 51))
    assert len(plain) == 0


def the_more_important_queue_goes_first():
    low, high = queue("low"), queue("high")
    jobs = [low.enqueue(time.time_ns), high.enqueue(time.time_ns)]
    assert work(high, low, burst=True)
    assert jobs[1].result < jobs[0].result


def a_worker_waits_for_a_job():
    late = queue("late")
    jobs = []
    threading.Timer(0.5, lambda: jobs.append(late.enqueue(operator.mul, 6, 7))).start()
    assert work(late, max_jobs=1)
    assert jobs[0].result == 42


def what_fails_is_tried_again_and_kept():
    failing = queue("failing")
    job = failing.enqueue(operator.truediv, 1, 0, retry=Retry(max=2))
    assert work(failing, burst=True)
    assert job.get_status() == "failed" and job.get_meta() == {}
    assert FailedJobRegistry(queue=failing).get_job_ids() == [job.id]


def one_waits_for_another():
    chain = queue("chain")
    first = chain.enqueue(operator.add, 1, 1)
    second = chain.enqueue(operator.add, 2, 2, depends_on=first)
    assert second.get_status() == "deferred"
    assert work(chain, burst=True)
    assert second.result == 4


def what_is_for_later_is_done_later():
    later = queue("later")
    job = later.enqueue_in(datetime.timedelta(seconds=1), operator.add, 3, 4)
    assert ScheduledJobRegistry(queue=later).get_job_ids() == [job.id]
    while job.get_status(refresh=True) != "finished":
        work(later, burst=True, with_scheduler=True)
    assert job.result == 7


CHECKS = [
    jobs_are_done_and_tell_their_results,
    the_more_important_queue_goes_first,
    a_worker_waits_for_a_job,
    what_fails_is_tried_again_and_kept,
    one_waits_for_another,
    what_is_for_later_is_done_later,
]

for check in CHECKS:
    check()
    print(check.__name__)
print(f"{len(CHECKS)} of {len(CHECKS)} checks passed")
