// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.diagnostics;

import com.google.protobuf.ByteString;
import io.meridian.management.json.Doc;
import io.meridian.proto.InspectReply;
import io.meridian.proto.InspectReply.KeyCount;
import io.meridian.router.diagnostics.DatabaseInspector.Answers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The keys that the most commands named during a sample on all nodes. */
public record HotKeySample(
        @Doc("The hottest first.") List<HotKey> keys,

        @Doc("All commands of the sample, with or without keys.")
        long commands,

        int seconds,
        @Doc("The nodes that took part.") List<String> nodes,
        List<String> missingNodes) {
    /** One key. */
    public record HotKey(
            @Doc("In base64.") String key,
            @Doc("Its numbered database.") int db,

            @Doc("A lower bound if a node saw more than 200 keys.")
            long commands,

            List<HotKeyShare> nodes) {}

    /** The commands for one key that one node received. */
    public record HotKeyShare(String node, long commands) {}

    private record Name(int db, ByteString key) {}

    static HotKeySample of(Answers answers, int seconds, int limit) {
        Map<Name, List<HotKeyShare>> shares = new LinkedHashMap<>();
        for (Map.Entry<String, InspectReply> reply : answers.byNode().entrySet()) {
            for (KeyCount count : reply.getValue().getKeysList()) {
                shares.computeIfAbsent(new Name(count.getNumber(), count.getKey()), _ -> new ArrayList<>())
                        .add(new HotKeyShare(reply.getKey(), count.getCommands()));
            }
        }
        return new HotKeySample(
                shares.entrySet().stream()
                        .map(key -> new HotKey(
                                Base64Text.of(key.getKey().key()),
                                key.getKey().db(),
                                key.getValue().stream()
                                        .mapToLong(HotKeyShare::commands)
                                        .sum(),
                                key.getValue()))
                        .sorted(Comparator.comparingLong(HotKey::commands).reversed())
                        .limit(limit)
                        .toList(),
                answers.total(),
                seconds,
                List.copyOf(answers.byNode().keySet()),
                answers.missingNodes());
    }
}
