// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.client;

import io.meridian.simulation.network.BlockingSocket;
import java.io.IOException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * An HTTP/1.1 request or response.
 *
 * @param headers with names in lower case
 */
public record HttpMessage(String firstLine, Map<String, String> headers, String body) {
    public static HttpMessage read(BlockingSocket socket) throws IOException {
        String firstLine = socket.readLine();
        Map<String, String> headers = new HashMap<>();
        for (String line = socket.readLine(); !line.isEmpty(); line = socket.readLine()) {
            int colon = line.indexOf(':');
            headers.put(
                    line.substring(0, colon).toLowerCase(Locale.ROOT),
                    line.substring(colon + 1).strip());
        }
        StringBuilder body =
                new StringBuilder(socket.read(Integer.parseInt(headers.getOrDefault("content-length", "0"))));
        boolean hasChunks = headers.containsKey("transfer-encoding");
        while (hasChunks) {
            int length = Integer.parseInt(socket.readLine(), 16);
            body.append(socket.read(length)).append(socket.readLine());
            hasChunks = length > 0;
        }
        return new HttpMessage(firstLine, headers, body.toString());
    }
}
