// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

import com.google.protobuf.ByteString;
import io.meridian.control.records.RecordBatch;
import io.meridian.control.records.RecordIndex;
import io.meridian.control.records.RecordStore;
import io.meridian.metadata.AccessToken;
import io.meridian.proto.SessionRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The sessions of people who have signed in, stored as {@code session/SHA256}. Reads never block.
 *
 * <p>A session's token is sent as a bearer token and never as a cookie, so another site cannot cause requests with it.
 * It opens the account's own databases. With the suffix {@code .TEAM_ID} it acts in that team, and with
 * {@code .operator} as an operator.
 */
public final class Sessions {
    /** Limit (management): Sessions of an account | {SESSIONS_MAX} | The oldest ends */
    private static final int SESSIONS_MAX = 20;

    /** More than a sign-in adds, so that the expired sessions of people who never return disappear. */
    private static final int SWEPT_MAX = 8;

    static final String OPERATOR_SCOPE = "operator";

    /** Captures the token and its scope. */
    static final Pattern TOKEN = Pattern.compile("(mas_[A-Za-z0-9_-]{43})(?:\\.([a-z0-9-]{1,36}))?");

    private static final String PREFIX = "session/";

    private final RecordStore store;
    private final RecordIndex<SessionRecord> byAccount;

    public Sessions(RecordStore store) {
        this.store = store;
        this.byAccount = new RecordIndex<>(store, PREFIX, Sessions::parse, session -> List.of(session.getAccount()));
    }

    public static String newToken() {
        return "mas_" + Secrets.random();
    }

    /** Finds a session that has not expired. */
    public Optional<SessionRecord> find(AccessToken token) {
        return store.get(PREFIX + token.sha256())
                .map(stored -> parse(stored.value()))
                .filter(this::isLive);
    }

    /** An account's sessions that have not expired, newest first. */
    public Stream<SessionRecord> of(String account) {
        return byAccount
                .of(account)
                .filter(this::isLive)
                .sorted(Comparator.comparingLong(SessionRecord::getCreatedMillis)
                        .reversed());
    }

    /** Adds a session. It is not marked as a grant: if a failover loses it, the person signs in again. */
    public void add(RecordBatch batch, SessionRecord session) {
        Stream.concat(
                        of(session.getAccount()).skip(SESSIONS_MAX - 1),
                        byAccount.all().filter(other -> !isLive(other)).limit(SWEPT_MAX))
                .forEach(old -> batch.delete(PREFIX + old.getTokenSha256()));
        batch.put(PREFIX + session.getTokenSha256(), session.toByteString());
    }

    public static void revoke(RecordBatch batch, SessionRecord session) {
        batch.delete(PREFIX + session.getTokenSha256());
        batch.markAsRevocation();
        batch.markAsRelease();
    }

    public void revokeAll(RecordBatch batch, String account) {
        of(account).forEach(session -> revoke(batch, session));
    }

    private boolean isLive(SessionRecord session) {
        return store.clock().wallMillis() < session.getExpiresMillis();
    }

    private static SessionRecord parse(ByteString value) {
        return Stored.parse(SessionRecord.parser(), value);
    }
}
