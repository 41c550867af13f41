// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.redis;

import io.meridian.control.catalog.DatabaseTokens;
import io.meridian.control.catalog.ManagedDatabases;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.management.api.ApiCall;
import io.meridian.management.region.RegionNames;
import io.meridian.metadata.Database;
import io.meridian.metadata.User;
import io.meridian.proto.DatabaseRecord;
import io.meridian.queue.common.QueueToken;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Describes a database's queue to a caller, with the tokens that the caller may see. */
public record QueueUsers(ManagedDatabases databases, DatabaseViews views, DatabaseStates states, RegionNames regions) {
    /** Upstash's MCP server finds a user only by one of these. */
    private static final List<String> QSTASH_REGIONS = List.of("eu-central-1", "us-east-1");

    /** The name of the user that may read a database's queue. */
    static String readerOf(DatabaseRecord record) {
        return DatabaseIds.isCreated(record.getId()) ? User.QUEUE_READER : User.READER;
    }

    QueueUser of(ApiCall call, DatabaseRecord record, boolean showsSecrets) {
        return of(call, record, showsSecrets ? databases.tokensOf(record) : new DatabaseTokens(Map.of()));
    }

    QueueUser of(ApiCall call, DatabaseRecord record, DatabaseTokens tokens) {
        RedisDatabase database = views.of(call, record, false);
        QueueLimits limits = states.queueLimits(record);
        return new QueueUser(
                record.getUuid(),
                record.getLabel(),
                database.customerId(),
                token(call, record, tokens).orElse(null),
                readOnlyToken(call, record, tokens).orElse(null),
                database.restUrl(),
                states.servesQueues(),
                states.servesQueues() ? "active" : "disabled",
                record.getPlan().equals("free") ? "free" : "paid",
                record.getPlan(),
                regionOf(record, database.homeRegion()),
                record.getBudget(),
                Echoed.flag(record, Echoed.PROD_PACK, false),
                TimeUnit.MILLISECONDS.toSeconds(record.getCreatedMillis()),
                TimeUnit.MILLISECONDS.toSeconds(limits.timeoutMillis()),
                limits.messageBytes(),
                limits.messagesPerDay(),
                record.getLimits().getCommandsPerSecond(),
                limits.urlGroups(),
                limits.endpoints(),
                limits.schedules(),
                limits.queues(),
                limits.retries(),
                TimeUnit.MILLISECONDS.toSeconds(limits.delayMillis()),
                limits.parallelism(),
                0);
    }

    Optional<String> token(ApiCall call, DatabaseRecord record, DatabaseTokens tokens) {
        return views.visibleToken(call, record, tokens, User.DEFAULT, false).map(token -> wrap(record, token));
    }

    Optional<String> readOnlyToken(ApiCall call, DatabaseRecord record, DatabaseTokens tokens) {
        return views.visibleToken(call, record, tokens, readerOf(record), true).map(token -> wrap(record, token));
    }

    private String wrap(DatabaseRecord record, String token) {
        return new QueueToken(states.queueUserId(Database.of(record)), token).text();
    }

    /** The word that the database was given for its home, unless only another one is a region of QStash. */
    private String regionOf(DatabaseRecord record, String home) {
        String given = Echoed.home(record, home);
        return Stream.concat(Stream.of(given, home), regions.aliasesOf(home).stream())
                .filter(QSTASH_REGIONS::contains)
                .findFirst()
                .orElse(given);
    }
}
