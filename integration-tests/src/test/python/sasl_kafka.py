# SPDX-License-Identifier: Apache-2.0
"""Checks SASL with kafka-python, which sends its messages as bare frames."""

import os

from kafka import KafkaConsumer, KafkaProducer, TopicPartition

CA_FILE = os.environ["KAFKA_CA_FILE"]

for mechanism in ("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"):
    settings = {
        "bootstrap_servers": os.environ["KAFKA_BOOTSTRAP"],
        "security_protocol": "SASL_SSL" if CA_FILE else "SASL_PLAINTEXT",
        "ssl_cafile": CA_FILE or None,
        "sasl_mechanism": mechanism,
        "sasl_plain_username": os.environ["KAFKA_USER"],
        "sasl_plain_password": os.environ["KAFKA_PASSWORD"],
    }
    producer = KafkaProducer(**settings)
    sent = producer.send(mechanism, b"from kafka-python").get(60)
    producer.close()

    consumer = KafkaConsumer(consumer_timeout_ms=60_000, **settings)
    partition = TopicPartition(sent.topic, sent.partition)
    consumer.assign([partition])
    consumer.seek(partition, sent.offset)
    assert next(consumer).value == b"from kafka-python"
    consumer.close()
print("3 of 3 checks passed")
