// SPDX-License-Identifier: Apache-2.0
import { CA_FILE, IMPORT_READ, NODE_WITH_CA, READ_CA, shellWord } from "../connect/snippets";

/** What a snippet connects to. The user name and the password are in the environment. */
export interface Target {
  /** Addresses separated by commas. Absent if the node knows no broker. */
  bootstrap?: string;
  hasTls: boolean;
  hasPrivateCa?: boolean;
  restUrl: string;
  topic: string;
  isReadOnly: boolean;
}

export interface Snippet {
  name: string;
  place: string;
  needsBroker: boolean;
  code: (target: Target) => string;
}

/** A string literal for JavaScript and Java. */
const literal = (text: string): string => JSON.stringify(text);

/** Leaves out the lines that are `false`. */
const lines = (...all: (string | false)[]): string => all.filter((line) => line !== false).join("\n");

const protocolOf = ({ hasTls }: Target): string => (hasTls ? "SASL_SSL" : "SASL_PLAINTEXT");

/** @param password as it is to appear in the file */
export function dotEnv({ bootstrap, restUrl }: Target, user: string, password: string): string {
  return lines(
    bootstrap !== undefined && `KAFKA_BOOTSTRAP_SERVERS=${shellWord(bootstrap)}`,
    `UPSTASH_KAFKA_REST_URL=${shellWord(restUrl)}`,
    `UPSTASH_KAFKA_REST_USERNAME=${shellWord(user)}`,
    `UPSTASH_KAFKA_REST_PASSWORD=${password}`,
  );
}

function kcat(target: Target): string {
  const topic = shellWord(target.topic);
  return lines(
    ". ./.env",
    "k() {",
    `  kcat -b "$KAFKA_BOOTSTRAP_SERVERS" \\`,
    `    -X security.protocol=${protocolOf(target)} -X sasl.mechanism=PLAIN \\`,
    target.hasPrivateCa === true && `    -X ssl.ca.location=${CA_FILE} \\`,
    `    -X sasl.username="$UPSTASH_KAFKA_REST_USERNAME" \\`,
    `    -X sasl.password="$UPSTASH_KAFKA_REST_PASSWORD" "$@"`,
    "}",
    !target.isReadOnly && `echo hello | k -P -t ${topic}`,
    `k -C -t ${topic} -e`,
  );
}

function kafkajs({ hasTls, hasPrivateCa = false, topic, isReadOnly }: Target): string {
  return lines(
    hasPrivateCa && IMPORT_READ,
    `import { Kafka } from "kafkajs";`,
    "",
    `const topic = ${literal(topic)};`,
    "const kafka = new Kafka({",
    `  brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(","),`,
    hasTls && `  ssl: ${hasPrivateCa ? `{ ca: ${READ_CA} }` : "true"},`,
    "  sasl: {",
    `    mechanism: "plain",`,
    "    username: process.env.UPSTASH_KAFKA_REST_USERNAME,",
    "    password: process.env.UPSTASH_KAFKA_REST_PASSWORD,",
    "  },",
    "});",
    !isReadOnly &&
      `const producer = kafka.producer();
await producer.connect();
await producer.send({ topic, messages: [{ value: "hello" }] });
await producer.disconnect();`,
    "",
    `const consumer = kafka.consumer({ groupId: "hello-kafkajs" });`,
    "await consumer.connect();",
    "await consumer.subscribe({ topic, fromBeginning: true });",
    "await consumer.run({",
    "  eachMessage: async ({ message }) => console.log(String(message.value)),",
    "});",
  );
}

function java(target: Target): string {
  const topic = literal(target.topic);
  return lines(
    "import java.time.Duration;",
    "import java.util.*;",
    "import org.apache.kafka.clients.consumer.*;",
    !target.isReadOnly && "import org.apache.kafka.clients.producer.*;",
    "import org.apache.kafka.common.serialization.*;",
    "",
    "public class Hello {",
    "  public static void main(String[] args) throws Exception {",
    "    Map<String, Object> config = Map.of(",
    `        "bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"),`,
    `        "security.protocol", "${protocolOf(target)}",`,
    target.hasPrivateCa === true &&
      `        "ssl.truststore.type", "PEM",\n        "ssl.truststore.location", "${CA_FILE}",`,
    `        "sasl.mechanism", "PLAIN",`,
    `        "sasl.jaas.config", "org.apache.kafka.common.security.plain.PlainLoginModule required"`,
    `            + " username='" + System.getenv("UPSTASH_KAFKA_REST_USERNAME") + "'"`,
    `            + " password='" + System.getenv("UPSTASH_KAFKA_REST_PASSWORD") + "';",`,
    `        "group.id", "hello-java",`,
    `        "auto.offset.reset", "earliest");`,
    !target.isReadOnly &&
      `    try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>(${topic}, "hello")).get();
    }`,
    "    try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {",
    `      consumer.subscribe(List.of(${topic}));`,
    "      consumer.poll(Duration.ofSeconds(30)).forEach(each -> System.out.println(each.value()));",
    "    }",
    "  }",
    "}",
  );
}

function upstash({ topic, isReadOnly, hasPrivateCa = false }: Target): string {
  return lines(
    hasPrivateCa && `// Run it with: ${NODE_WITH_CA} --env-file=.env hello.mjs`,
    `import { Kafka } from "@upstash/kafka";`,
    "",
    "const kafka = new Kafka({",
    "  url: process.env.UPSTASH_KAFKA_REST_URL,",
    "  username: process.env.UPSTASH_KAFKA_REST_USERNAME,",
    "  password: process.env.UPSTASH_KAFKA_REST_PASSWORD,",
    "});",
    !isReadOnly && `await kafka.producer().produce(${literal(topic)}, "hello");`,
    "const messages = await kafka.consumer().consume({",
    `  consumerGroupId: "hello-rest",`,
    `  instanceId: "first",`,
    `  topics: [${literal(topic)}],`,
    `  autoOffsetReset: "earliest",`,
    "  timeout: 10_000,",
    "});",
    "messages.forEach(({ value }) => console.log(value));",
  );
}

export const REST_SNIPPET: Snippet = {
  name: "@upstash/kafka",
  place: "npm install @upstash/kafka; node --env-file=.env hello.mjs",
  needsBroker: false,
  code: upstash,
};

export const SNIPPETS: readonly Snippet[] = [
  { name: "kcat", place: "A shell, in the folder of .env", needsBroker: true, code: kcat },
  { name: "kafkajs", place: "npm install kafkajs; node --env-file=.env hello.mjs", needsBroker: true, code: kafkajs },
  { name: "Java", place: "Hello.java, with kafka-clients and the variables of .env", needsBroker: true, code: java },
  REST_SNIPPET,
];
