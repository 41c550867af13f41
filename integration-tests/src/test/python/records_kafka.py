# SPDX-License-Identifier: Apache-2.0
"""Produces and consumes with kafka-python, which sends the oldest versions of the requests."""

import os
import time

from kafka import KafkaConsumer, KafkaProducer, TopicPartition

BOOTSTRAP = os.environ["KAFKA_BOOTSTRAP"]
PARTITION = TopicPartition("kafka-python-records", 0)
START = int(time.time() * 1000)

producer = KafkaProducer(bootstrap_servers=BOOTSTRAP, compression_type="gzip")
sent = [producer.send(PARTITION.topic, b"%d" % i, headers=[("h", b"v")], timestamp_ms=START + i) for i in range(100)]
assert [each.get(60).offset for each in sent] == list(range(100))
producer.close()

consumer = KafkaConsumer(bootstrap_servers=BOOTSTRAP, auto_offset_reset="earliest", fetch_max_wait_ms=20)
consumer.assign([PARTITION])
records = [next(consumer) for _ in sent]
assert [(each.value, each.headers) for each in records] == [(b"%d" % i, [("h", b"v")]) for i in range(100)]
assert consumer.offsets_for_times({PARTITION: START + 42})[PARTITION].offset == 42
assert consumer.end_offsets([PARTITION]) == {PARTITION: 100}
consumer.close()
print("1 of 1 checks passed")
