// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.common;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/**
 * A token in QStash's form, base64 of a JSON object. The workflow SDK needs it to build the URL of a webhook.
 *
 * @param userId see {@link UserIds}
 * @param password an ordinary token of that database
 */
public record QueueToken(String userId, String password) {
    /** The query parameter that may carry a token of any form. */
    public static final String PARAMETER = "qstash_token";

    private static final String USER_ID = "UserID";
    private static final String PASSWORD = "Password";

    /** Loaded on first use, because most nodes never see such a token. */
    private static final class Mapper {
        static final ObjectMapper JSON = new ObjectMapper();
    }

    /** Empty if the text does not have this form, and so may be an ordinary token. */
    public static Optional<QueueToken> parse(String text) {
        // An opening brace is "ey" in base64 if a quote or a space follows it, and "ew" before a line break.
        if (!text.startsWith("ey") && !text.startsWith("ew")) {
            return Optional.empty();
        }
        try {
            JsonNode fields = Mapper.JSON.readTree(
                    Base64.getDecoder().decode(text.replace('-', '+').replace('_', '/')));
            return fields.path(USER_ID).isTextual() && fields.path(PASSWORD).isTextual()
                    ? Optional.of(new QueueToken(
                            fields.path(USER_ID).asText(), fields.path(PASSWORD).asText()))
                    : Optional.empty();
        } catch (IOException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** The ordinary token inside one of this form; any other text is returned as it is. */
    public static String unwrap(String token) {
        return parse(token).map(QueueToken::password).orElse(token);
    }

    public String text() {
        String json = Mapper.JSON
                .createObjectNode()
                .put(USER_ID, userId)
                .put(PASSWORD, password)
                .toString();
        return Base64.getEncoder().encodeToString(json.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public String toString() {
        return "QueueToken[hidden]";
    }
}
