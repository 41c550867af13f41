# SPDX-License-Identifier: Apache-2.0
"""Checks transactions with librdkafka: commit, abort, offsets and fencing."""

import os

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

BROKERS = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP"]}
TOPIC = "librdkafka-transacted"
TIMEOUT_SECONDS = 60


def new_producer():
    producer = Producer(BROKERS | {"transactional.id": "librdkafka"})
    producer.init_transactions(TIMEOUT_SECONDS)
    return producer


def begin(producer, value, offset):
    producer.begin_transaction()
    producer.produce(TOPIC, value, partition=0)
    assert producer.flush(TIMEOUT_SECONDS) == 0
    offsets = [TopicPartition(TOPIC, 0, offset)]
    producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata(), TIMEOUT_SECONDS)


admin = AdminClient(BROKERS)
admin.create_topics([NewTopic(TOPIC, 1, 1)])[TOPIC].result()
consumer = Consumer(BROKERS | {"group.id": "librdkafka-transacting", "enable.auto.commit": False})

first = new_producer()
begin(first, "a", 1)
first.commit_transaction(TIMEOUT_SECONDS)
begin(first, "aborted", 2)
first.abort_transaction(TIMEOUT_SECONDS)
begin(first, "fenced", 3)

second = new_producer()
try:
    first.commit_transaction(TIMEOUT_SECONDS)
    raise AssertionError("a fenced producer has committed")
except KafkaException as failure:
    assert failure.args[0].code() == KafkaError._FENCED, failure
assert consumer.committed([TopicPartition(TOPIC, 0)], TIMEOUT_SECONDS)[0].offset == 1
begin(second, "b", 4)
second.commit_transaction(TIMEOUT_SECONDS)

consumer.assign([TopicPartition(TOPIC, 0, 0)])
assert [message.value() for message in consumer.consume(2, TIMEOUT_SECONDS)] == [b"a", b"b"]
consumer.close()
print("1 of 1 checks passed")
