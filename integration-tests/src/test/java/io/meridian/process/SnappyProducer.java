// SPDX-License-Identifier: Apache-2.0
package io.meridian.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.utils.Utils;
import org.xerial.snappy.Snappy;

/** Produces batches that are one Snappy block of 60 MiB, as librdkafka can, and Java's producer cannot. */
final class SnappyProducer {
    private final int port;
    private final ByteBuffer block;

    SnappyProducer(int port) throws IOException {
        this.port = port;
        this.block = newSnappyBlock();
    }

    /** Returns false if the node has closed the connection. */
    boolean trySend(String database, String token, String topic) {
        ProduceRequestData produce = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(60_000);
        produce.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                                .setRecords(MemoryRecords.readableRecords(block.duplicate())))));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            var _ = exchange(
                    socket, new SaslHandshakeRequest(new SaslHandshakeRequestData().setMechanism("PLAIN"), (short) 1));
            byte[] login = ("\0" + database + "\0" + token).getBytes(StandardCharsets.UTF_8);
            var _ = exchange(
                    socket,
                    new SaslAuthenticateRequest(new SaslAuthenticateRequestData().setAuthBytes(login), (short) 1));
            assertThat(exchange(socket, new ProduceRequest(produce, (short) 7)).errorCounts())
                    .containsOnlyKeys(Errors.NONE);
            return true;
        } catch (IOException disconnected) {
            return false;
        }
    }

    private static ByteBuffer newSnappyBlock() throws IOException {
        SimpleRecord[] records = Collections.nCopies(
                        60, new SimpleRecord(System.currentTimeMillis(), new byte[1 << 20]))
                .toArray(SimpleRecord[]::new);
        byte[] plain = Utils.toArray(
                MemoryRecords.withRecords(Compression.NONE, records).buffer());
        int headerBytes = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;
        byte[] block = Snappy.compress(Arrays.copyOfRange(plain, headerBytes, plain.length));
        ByteBuffer batch = ByteBuffer.allocate(headerBytes + block.length)
                .put(plain, 0, headerBytes)
                .put(block)
                .flip();
        int attributesAt = DefaultRecordBatch.CRC_OFFSET + Integer.BYTES;
        batch.putInt(Records.SIZE_OFFSET, batch.limit() - Records.LOG_OVERHEAD)
                .putShort(attributesAt, CompressionType.SNAPPY.id);
        CRC32C checksum = new CRC32C();
        checksum.update(batch.duplicate().position(attributesAt));
        return batch.putInt(DefaultRecordBatch.CRC_OFFSET, (int) checksum.getValue());
    }

    private static AbstractResponse exchange(Socket socket, AbstractRequest request) throws IOException {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "test", 0);
        byte[] frame = Utils.toArray(request.serializeWithHeader(header));
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        out.writeInt(frame.length);
        out.write(frame);
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
    }
}
