// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import io.meridian.metadata.HostPort;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/** A Kafka connection that sends any request at any version, or any bytes. Requests may be pipelined. */
public final class RawKafka implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 60_000;

    private final Socket socket;
    private final DataInputStream in;
    private int correlationId;

    private RawKafka(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        this.in = new DataInputStream(socket.getInputStream());
    }

    public static RawKafka connect(String address) {
        HostPort at = HostPort.parse(address);
        try {
            return new RawKafka(new Socket(at.host(), at.port()));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Sends a request, and returns its response, which must be the next one. */
    public <R extends ApiMessage> R call(ApiMessage request, int version, Class<R> response) {
        return receive(send(request, version), response);
    }

    /** Sends a request, and returns its header for {@link #receive}. */
    public RequestHeader send(ApiMessage request, int version) {
        RequestHeader header =
                new RequestHeader(ApiKeys.forId(request.apiKey()), (short) version, "raw", ++correlationId);
        ByteBuffer bytes = RequestUtils.serialize(header.data(), header.headerVersion(), request, (short) version);
        byte[] content = new byte[bytes.remaining()];
        bytes.get(content);
        sendFrame(content);
        return header;
    }

    /** Reads the next response, and fails unless it belongs to this request. */
    public <R extends ApiMessage> R receive(RequestHeader request, Class<R> response) {
        return response.cast(AbstractResponse.parseResponse(ByteBuffer.wrap(receiveFrame()), request)
                .data());
    }

    /** Sends bytes behind their length. */
    public void sendFrame(byte[] content) {
        sendBytes(ByteBuffer.allocate(Integer.BYTES + content.length)
                .putInt(content.length)
                .put(content)
                .array());
    }

    public void sendBytes(byte[] bytes) {
        try {
            socket.getOutputStream().write(bytes);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Reads the next frame, without its length. */
    public byte[] receiveFrame() {
        return receiveBytes(ByteBuffer.wrap(receiveBytes(Integer.BYTES)).getInt());
    }

    public byte[] receiveBytes(int count) {
        try {
            return in.readNBytes(count);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Waits for the broker to close the connection; false if it sends something instead. */
    public boolean isClosedByBroker() {
        try {
            return in.read() < 0;
        } catch (SocketException _) {
            return true;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
