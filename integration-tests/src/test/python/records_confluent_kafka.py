# SPDX-License-Identifier: Apache-2.0
"""Produces and consumes with confluent-kafka, whose compressors are not Java's."""

import os

from confluent_kafka import Consumer, Producer, TopicPartition

BROKERS = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP"]}
TOPIC = "confluent-kafka-records"

values = []
reports = []
for codec in ["none", "gzip", "snappy", "lz4", "zstd"]:
    producer = Producer(BROKERS | {"compression.type": codec})
    producer.list_topics(TOPIC, 60)
    for i in range(100):
        values.append(f"{codec * 100}{i}".encode())
        producer.produce(TOPIC, values[-1], on_delivery=lambda error, record: reports.append((error, record.offset())))
    assert producer.flush(60) == 0
assert reports == [(None, offset) for offset in range(500)], reports

consumer = Consumer(BROKERS | {"group.id": TOPIC, "enable.auto.commit": False, "fetch.wait.max.ms": 20})
consumer.assign([TopicPartition(TOPIC, 0, 0)])
assert [record.value() for record in consumer.consume(500, 60)] == values
assert consumer.get_watermark_offsets(TopicPartition(TOPIC, 0)) == (0, 500)
consumer.close()
print("1 of 1 checks passed")
