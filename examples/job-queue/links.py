#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Checks links, on any number of machines: links.py check URL..., and links.py work on each machine."""

import os
import socket
import sys
import time

import redis
import requests

QUEUE, WORKERS, STATUS = "links", "workers", "links:status"
# A worker that has had a job for so long is dead. A check takes less.
PATIENCE_MS = int(os.environ.get("PATIENCE_MS", 30_000))
CHECK_SECONDS = 10

client = redis.Redis.from_url(
    os.environ.get("REDIS_URL", "redis://default:demo-token@127.0.0.1:6379"),
    decode_responses=True,
    # Longer than a worker waits for a job.
    socket_timeout=PATIENCE_MS / 1000 + 30,
)


def take(worker):
    """A job that a dead worker has left, or else a new one; none after a while without any."""
    left = client.xautoclaim(QUEUE, WORKERS, worker, PATIENCE_MS, count=1)[1]
    if left:
        return left
    new = client.xreadgroup(WORKERS, worker, {QUEUE: ">"}, count=1, block=PATIENCE_MS)
    return new[0][1] if new else []


def check(url):
    try:
        # The page itself is not read: it may be long, or never end.
        with requests.get(url, timeout=CHECK_SECONDS, stream=True) as response:
            return str(response.status_code)
    except requests.RequestException as error:
        return type(error).__name__


def work():
    worker = f"{socket.gethostname()}:{os.getpid()}"
    while True:
        try:
            for job, fields in take(worker):
                url = fields["url"]
                status = check(url)
                # Together: a job is gone when its result is there, and not before.
                client.pipeline().hset(STATUS, url, status).xack(QUEUE, WORKERS, job).xdel(QUEUE, job).execute()
                print(status, url, flush=True)
        except redis.RedisError as error:
            print(f"trying again: {error}", file=sys.stderr)
            time.sleep(1)


def main():
    command, *urls = sys.argv[1:] or [""]
    if command == "check" and urls:
        for url in urls:
            client.xadd(QUEUE, {"url": url})
    elif command == "work" and not urls:
        try:
            client.xgroup_create(QUEUE, WORKERS, id="0", mkstream=True)
        except redis.ResponseError as error:
            if not str(error).startswith("BUSYGROUP"):
                raise
        work()
    else:
        sys.exit(__doc__)


if __name__ == "__main__":
    main()
