# SPDX-License-Identifier: Apache-2.0
"""Checks consumer groups with kafka-python, which sends the oldest versions of the requests."""

import os

from kafka import ConsumerRebalanceListener, KafkaAdminClient, KafkaConsumer, OffsetAndMetadata, TopicPartition
from kafka.admin import NewTopic

BOOTSTRAP = os.environ["KAFKA_BOOTSTRAP"]
TOPIC = "kafka-python-grouped"
GROUP = "kafka-python-group"


class Pause(ConsumerRebalanceListener):
    def on_partitions_assigned(self, assigned):
        for partition in assigned:
            consumer.seek(partition, 0)
        consumer.pause(*assigned)

    def on_partitions_revoked(self, revoked):
        pass


admin = KafkaAdminClient(bootstrap_servers=BOOTSTRAP)
admin.create_topics([NewTopic(TOPIC, 2, 1)])
consumer = KafkaConsumer(bootstrap_servers=BOOTSTRAP, group_id=GROUP, enable_auto_commit=False)
consumer.subscribe([TOPIC], listener=Pause())
while len(consumer.assignment()) != 2:
    consumer.poll(50)

offsets = {TopicPartition(TOPIC, 0): OffsetAndMetadata(3, "note")}
consumer.commit(offsets)
assert admin.list_consumer_group_offsets(GROUP) == offsets
assert (GROUP, "consumer") in admin.list_consumer_groups()
assert admin.describe_consumer_groups([GROUP])[0].state == "Stable"
consumer.close()
assert admin.describe_consumer_groups([GROUP])[0].state == "Empty"
print("1 of 1 checks passed")
