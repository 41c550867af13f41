# SPDX-License-Identifier: Apache-2.0
"""Debian's python3-redis at work on a node. PORT, TOKEN, PIPELINE (the commands in a long pipeline)."""

import os
import threading
import time

import redis


def connect(**more):
    options = dict(host="127.0.0.1", port=int(os.environ["PORT"]), username="default", password=os.environ["TOKEN"], db=6)
    return redis.Redis(**{**options, **more})


def strings(r):
    assert r.ping()
    assert r.set("s", "v", ex=100, nx=True) is True
    assert r.set("s", "v", nx=True) is None
    assert r.get("s") == b"v"
    assert 0 < r.ttl("s") <= 100
    assert r.incr("n", 3) == 3
    assert r.incrbyfloat("f", 1.25) == 1.25
    assert r.mset({"a": 1, "b": 2}) and r.mget("a", "b", "none") == [b"1", b"2", None]
    data = bytes(range(256)) * 1000
    assert r.set("data", data) and r.get("data") == data
    assert r.getrange("data", 256, 258) == b"\x00\x01\x02"


def hashes_and_lists(r):
    assert r.hset("h", mapping={"x": 1, "y": "zwei"}) == 2
    assert r.hgetall("h") == {b"x": b"1", b"y": b"zwei"}
    assert r.hincrby("h", "x", 4) == 5
    assert dict(r.hscan_iter("h")) == {b"x": b"5", b"y": b"zwei"}
    assert r.rpush("l", *range(10)) == 10
    assert r.lrange("l", -3, -1) == [b"7", b"8", b"9"]
    assert r.lpop("l", 2) == [b"0", b"1"]
    assert r.linsert("l", "BEFORE", "5", "x") == 9


def sets_and_sorted_sets(r):
    assert r.sadd("set", "a", "b", "c") == 3
    assert r.smembers("set") == {b"a", b"b", b"c"}
    assert r.zadd("board", {"ada": 3, "bob": 1.5}) == 2
    assert r.zincrby("board", 2, "bob") == 3.5
    assert r.zrange("board", 0, -1, desc=True, withscores=True) == [(b"bob", 3.5), (b"ada", 3.0)]
    assert r.zrank("board", "bob") == 1


def places_bits_and_documents(r):
    r.geoadd("geo", [13.361389, 38.115556, "Palermo", 15.087269, 37.502669, "Catania"])
    assert r.geosearch("geo", member="Palermo", radius=200, unit="km", sort="ASC") == [b"Palermo", b"Catania"]
    assert r.setbit("bits", 7, 1) == 0
    assert r.bitcount("bits") == 1
    assert r.pfadd("visitors", "a", "b") == 1
    assert r.pfcount("visitors") == 2
    assert r.json().set("doc", "$", {"name": "Ada", "tags": ["a"]})
    assert r.json().get("doc", "$.name") == ["Ada"]
    assert r.json().arrappend("doc", "$.tags", "b") == [2]


def streams(r):
    first = r.xadd("log", {"what": "begun"})
    r.xadd("log", {"what": "done"}, maxlen=1000)
    assert [fields for _, fields in r.xrange("log")] == [{b"what": b"begun"}, {b"what": b"done"}]
    assert r.xgroup_create("log", "workers", id="0")
    ((name, entries),) = r.xreadgroup("workers", "one", {"log": ">"}, count=1)
    assert (name, entries) == (b"log", [(first, {b"what": b"begun"})])
    assert r.xpending("log", "workers")["pending"] == 1
    assert r.xack("log", "workers", first) == 1
    assert r.xinfo_groups("log")[0]["lag"] == 1


def pipelines(r):
    with r.pipeline(transaction=False) as p:
        for i in range(300):
            p.set(f"p{i}", i).get(f"p{i}")
        replies = p.execute()
    assert replies[1::2] == [str(i).encode() for i in range(300)]
    with r.pipeline() as p:
        assert p.set("t", 1).incr("t").get("t").execute() == [True, 2, b"2"]


def pipelines_longer_than_any_buffer(r):
    """redis-py writes all of a pipeline before it reads the first reply."""
    count = int(os.environ["PIPELINE"])
    r.set("v", "v" * 100)
    with r.pipeline(transaction=False) as p:
        for _ in range(count):
            p.get("v")
        assert p.execute() == [b"v" * 100] * count
    large = b"l" * 9_000_000
    r.set("large", large)
    with r.pipeline(transaction=False) as p:
        assert p.get("large").set("other", large).strlen("other").execute() == [large, True, len(large)]
    r.delete("large", "other")
    # Without the option it is a transaction.
    count = count * 4 // 5
    with r.pipeline() as p:
        for i in range(count):
            p.set(f"k{i % 1000}", i)
        assert p.execute() == [True] * count
    assert r.get("k999") == str(count - 1).encode()


def watches(r):
    def add():
        mine = connect()
        for _ in range(10):
            mine.transaction(add_one, "w")
        mine.close()

    def add_one(transaction):
        seen = int(transaction.get("w") or 0)
        transaction.multi()
        transaction.set("w", seen + 1)

    threads = [threading.Thread(target=add) for _ in range(4)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert r.get("w") == b"40", r.get("w")


def scans(r):
    assert {key for key in r.scan_iter(match="p*", count=25)} == {f"p{i}".encode() for i in range(300)}
    assert len(r.keys("p1*")) == 111
    assert r.dbsize() > 300


def expiry(r):
    r.set("short", 1, px=20)
    while r.exists("short"):
        time.sleep(0.005)
    assert r.get("short") is None


def errors(r):
    for command, text in [(("LPUSH", "s", "x"), "WRONGTYPE"), (("NOSUCH",), "unknown command"), (("GET",), "wrong number")]:
        try:
            r.execute_command(*command)
            raise SystemExit(f"{command} was accepted")
        except redis.ResponseError as error:
            assert text in str(error), error
    try:
        connect(password="wrong").ping()
        raise SystemExit("a wrong token was accepted")
    except (redis.AuthenticationError, redis.ResponseError) as error:
        assert "invalid username-password pair" in str(error), error


def scripts(r):
    """redis-py's own locks release and extend by scripts."""
    lock = r.lock("lock", timeout=30)
    assert lock.acquire(blocking=False)
    assert not r.lock("lock").acquire(blocking=False)
    assert lock.extend(10) and lock.owned()
    lock.release()
    assert not lock.locked()
    add = r.register_script("return redis.call('INCRBY', KEYS[1], ARGV[1])")
    assert [add(keys=["sum"], args=[n]) for n in (1, 2, 3)] == [1, 3, 6]
    with r.pipeline() as pipe:
        add(keys=["sum"], args=[4], client=pipe)
        pipe.get("sum")
        assert pipe.execute() == [10, b"10"]
    r.script_flush()
    assert r.script_exists(add.sha) == [False]
    assert add(keys=["sum"], args=[0]) == 10
    try:
        r.eval("return redis.call('LPUSH', KEYS[1], 'x')", 1, "sum")
        raise SystemExit("a push to a string was taken")
    except redis.ResponseError as error:
        assert "wrong kind of value" in str(error) and "user_script:1" in str(error), error


def queues_and_messages(r):
    worker = connect()
    assert worker.blpop("jobs", timeout=0.05) is None
    r.rpush("jobs", "a", "b")
    assert worker.blpop(["none", "jobs"], timeout=1) == (b"jobs", b"a")
    assert worker.brpoplpush("jobs", "done", timeout=1) == b"b"
    channel = worker.pubsub()
    channel.subscribe("news")
    channel.psubscribe("wea*")
    assert [channel.get_message(timeout=5)["type"] for _ in range(2)] == ["subscribe", "psubscribe"]
    assert r.publish("news", "hello") == 1 and r.publish("weather", "sun") == 1
    heard = [channel.get_message(timeout=5) for _ in range(2)]
    assert [message["data"] for message in heard] == [b"hello", b"sun"], heard
    channel.close()


def administration(r):
    assert r.info()["redis_version"].startswith("8.")
    meridian = r.info("meridian")
    assert meridian["region"] == "us"
    assert meridian["group0"]["role"] in ("leader", "learner"), meridian
    assert r.config_get("databases") == {"databases": "16"}
    assert r.client_setname("checks") and r.client_getname() == "checks"
    assert any(client["name"] == "checks" for client in r.client_list())
    assert r.time()[0] > 1_600_000_000
    assert r.command_count() > 100
    assert r.object("ENCODING", "n") == b"int"
    assert r.memory_usage("data") > 256_000
    by_level = connect(username="default+linearizable")
    assert by_level.execute_command("MERIDIAN", "CONSISTENCY") == b"linearizable"


def main():
    r = connect()
    parts = [strings, hashes_and_lists, sets_and_sorted_sets, places_bits_and_documents, streams, pipelines, pipelines_longer_than_any_buffer, watches, scans, expiry, errors, scripts, queues_and_messages, administration]
    for part in parts:
        part(r)
    print(f"{len(parts)} of {len(parts)} checks passed")


main()
