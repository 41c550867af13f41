// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.client;

import io.meridian.chaos.client.Answer;
import io.meridian.chaos.history.Outcome;
import io.meridian.simulation.network.BlockingSocket;
import io.meridian.simulation.network.Network;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** One RESP2 connection. It is unusable after an {@link Answer.Lost}. */
public final class RespClient implements CommandClient {
    private final BlockingSocket socket;
    private final Duration timeout;

    /** @param timeout applies to connecting and to each command */
    public RespClient(Network network, InetSocketAddress address, Duration timeout) throws ConnectException {
        this.socket = BlockingSocket.connect(network, address, timeout);
        this.timeout = timeout;
    }

    @Override
    public Answer call(String... words) {
        send(words);
        return receive();
    }

    /** Sends a command without waiting for its reply. */
    public void send(String... words) {
        StringBuilder request = new StringBuilder("*").append(words.length).append("\r\n");
        for (String word : words) {
            request.append('$')
                    .append(word.length())
                    .append("\r\n")
                    .append(word)
                    .append("\r\n");
        }
        try {
            socket.setTimeout(timeout);
            socket.write(request.toString());
        } catch (IOException _) {
            // The reply is missing too, and reports that.
        }
    }

    /** The reply to the oldest command that has had none. */
    public Answer receive() {
        try {
            socket.setTimeout(timeout);
            return read();
        } catch (IOException lost) {
            return new Answer.Lost(String.valueOf(lost.getMessage()));
        }
    }

    /** Whether a command that got this answer has taken effect. */
    public static Outcome outcomeOf(Answer answer) {
        if (answer instanceof Answer.Refused(String error)) {
            return error.startsWith("UNKNOWN") ? Outcome.UNKNOWN : Outcome.FAIL;
        }
        return answer instanceof Answer.Lost ? Outcome.UNKNOWN : Outcome.OK;
    }

    private Answer read() throws IOException {
        String line = socket.readLine();
        String rest = line.substring(1);
        return switch (line.charAt(0)) {
            case '+' -> new Answer.Value(rest);
            case '-' -> new Answer.Refused(rest);
            case ':' -> new Answer.Value(Long.parseLong(rest));
            case '$' -> rest.equals("-1") ? Answer.NIL : new Answer.Value(readBulk(Integer.parseInt(rest)));
            case '*' -> rest.equals("-1") ? Answer.NIL : new Answer.Value(readArray(Integer.parseInt(rest)));
            default -> throw new IllegalStateException("not a RESP2 reply: " + line);
        };
    }

    private String readBulk(int length) throws IOException {
        String text = socket.read(length);
        var _ = socket.readLine();
        return text;
    }

    private List<Object> readArray(int length) throws IOException {
        List<Object> elements = new ArrayList<>();
        for (int i = 0; i < length; i++) {
            Answer element = read();
            elements.add(element instanceof Answer.Value(Object value) ? value : element);
        }
        return elements;
    }

    @Override
    public void close() {
        socket.close();
    }
}
