# SPDX-License-Identifier: Apache-2.0
"""Checks consumer groups with librdkafka: a cooperative rebalance, and an offset."""

import os

from confluent_kafka import Consumer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

BROKERS = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP"]}
TOPIC = "librdkafka-grouped"
SETTINGS = {
    "group.id": "librdkafka-group",
    "partition.assignment.strategy": "cooperative-sticky",
    "heartbeat.interval.ms": 100,
    "enable.auto.commit": False,
}
members = []


def pause(consumer, partitions):
    consumer.incremental_assign([TopicPartition(TOPIC, each.partition, 0) for each in partitions])
    consumer.pause(partitions)


def join(partitions_each):
    members.append(Consumer(BROKERS | SETTINGS))
    members[-1].subscribe([TOPIC], on_assign=pause)
    while any(len(member.assignment()) != partitions_each for member in members):
        for member in members:
            member.poll(0.02)


admin = AdminClient(BROKERS)
admin.create_topics([NewTopic(TOPIC, 4, 1)])[TOPIC].result()
join(4)
members[0].commit(offsets=[TopicPartition(TOPIC, 0, 3)], asynchronous=False)
join(2)
assert sorted(each.partition for member in members for each in member.assignment()) == [0, 1, 2, 3]
assert members[1].committed([TopicPartition(TOPIC, 0)])[0].offset == 3
for member in members:
    member.close()
print("1 of 1 checks passed")
