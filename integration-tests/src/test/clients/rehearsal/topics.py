# SPDX-License-Identifier: Apache-2.0
"""An idempotent Kafka producer and a consumer group, with librdkafka. Each record must be stored once, in order."""
import os
import sys
import time
from pathlib import Path

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

TOPIC = "clicks"
PARTITIONS = 3
DRAIN_SECONDS = 120
LEDGER = Path(os.environ["LEDGER"])


def say(*words):
    print(*words, flush=True)


def now():
    return int(time.time() * 1000)


LOGIN = {
    "bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"],
    "security.protocol": "SASL_SSL",
    "ssl.ca.location": os.environ["SSL_CERT_FILE"],
    "sasl.mechanism": "PLAIN",
    "sasl.username": os.environ["UPSTASH_KAFKA_REST_USERNAME"],
    "sasl.password": os.environ["UPSTASH_KAFKA_REST_PASSWORD"],
    "error_cb": lambda error: say("error", now(), error.str()),
}
GROUP = {**LOGIN, "group.id": "billing", "auto.offset.reset": "earliest"}


def value_of(n):
    return b"%d " % n + b"x" * 200


def consume(consumer, seen, timeout):
    """Record n belongs at offset n // PARTITIONS of partition n % PARTITIONS. Returns whether one was new."""
    count = len(seen)
    for record in consumer.consume(1000, timeout):
        if record.error():
            say("error", now(), record.error().str())
            continue
        n = record.offset() * PARTITIONS + record.partition()
        assert record.value() == value_of(n), f"found {record.value()[:20]} in the place of record {n}"
        seen.add(n)
    return len(seen) > count


def drain(consumer, seen, count):
    deadline = time.monotonic() + DRAIN_SECONDS
    while len(seen) < count:
        assert time.monotonic() < deadline, f"only {len(seen)} of {count} records have arrived"
        consume(consumer, seen, 0.1)


def delivered(error, _):
    assert error is None, error
    say("ack producer", now())


def create_topic():
    """Unlike a producer or a consumer, the admin client does not retry after a disconnect."""
    admin = AdminClient(LOGIN)
    while True:
        try:
            admin.create_topics([NewTopic(TOPIC, PARTITIONS, 3)])[TOPIC].result()
            return
        except KafkaException as failure:
            error = failure.args[0]
            if error.code() == KafkaError.TOPIC_ALREADY_EXISTS:
                return
            if error.code() != KafkaError._TRANSPORT:
                raise
            say("error", now(), error.str())


def work():
    create_topic()
    producer = Producer({**LOGIN, "enable.idempotence": True})
    consumer = Consumer(GROUP)
    consumer.subscribe([TOPIC])
    count, seen = 0, set()
    while not os.path.exists(os.environ["STOP_FILE"]):
        producer.produce(TOPIC, value_of(count), partition=count % PARTITIONS, on_delivery=delivered)
        count += 1
        if consume(consumer, seen, 0.1):
            say("ack consumer", now())
        producer.poll(0)
    assert producer.flush(DRAIN_SECONDS) == 0
    drain(consumer, seen, count)
    consumer.close()
    LEDGER.write_text(str(count))


def check():
    count = int(LEDGER.read_text())
    consumer = Consumer({**GROUP, "enable.auto.commit": False})
    partitions = [TopicPartition(TOPIC, partition, OFFSET_BEGINNING) for partition in range(PARTITIONS)]
    consumer.assign(partitions)
    drain(consumer, set(), count)
    assert sum(consumer.get_watermark_offsets(partition)[1] for partition in partitions) == count
    assert sum(partition.offset for partition in consumer.committed(partitions)) == count
    consumer.close()
    say(count, "records stored once and in order, consumed and committed")


if sys.argv[1] == "check":
    check()
else:
    work()
