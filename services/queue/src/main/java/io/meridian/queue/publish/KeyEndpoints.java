// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.publish;

import io.meridian.engine.queue.SigningKeyOperations.InitSigningKeys;
import io.meridian.engine.queue.SigningKeyOperations.ReadSigningKeys;
import io.meridian.engine.queue.SigningKeyOperations.RotateSigningKeys;
import io.meridian.engine.queue.model.SigningKeys;
import io.meridian.http.Response;
import io.meridian.queue.api.QueueCall;
import io.meridian.queue.api.QueueEndpoint;
import io.meridian.queue.common.RandomKeys;
import io.meridian.queue.json.Json;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Shows and rotates the signing keys. Whoever knows them can forge deliveries, so both need the right to write. */
public final class KeyEndpoints {
    public static final List<QueueEndpoint> ALL = List.of(
            new QueueEndpoint(
                    Set.of(HttpMethod.GET),
                    "/v2/keys",
                    "Returns the signing keys `current` and `next`.",
                    QueueEndpoint.Right.WRITE,
                    call -> responseOf(keysOf(call))),
            QueueEndpoint.post(
                    "/v2/keys/rotate",
                    "Makes the next signing key current; with the body `{\"retire\":\"KEY\"}`, only if that is "
                            + "the current one.",
                    KeyEndpoints::rotate));

    private KeyEndpoints() {}

    /** A database gets its keys when they are first needed. */
    private static SigningKeys keysOf(QueueCall call) {
        return call.run(new ReadSigningKeys())
                .orElseGet(() -> call.run(new InitSigningKeys(call.initialSigningKeys())));
    }

    private static Response rotate(QueueCall call) {
        Optional<String> retired = Json.text(Json.parseObject(call.request().body()), "retire");
        var _ = keysOf(call);
        call.noteProgress("to repeat a rotation safely, name the former current key in 'retire'");
        return responseOf(call.run(new RotateSigningKeys(RandomKeys.next(), retired)));
    }

    private static Response responseOf(SigningKeys keys) {
        return Json.ok(Json.object().put("current", keys.current()).put("next", keys.next()))
                .withHeader("Cache-Control", "no-store");
    }
}
