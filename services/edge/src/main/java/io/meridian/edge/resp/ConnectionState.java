// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.resp;

import io.meridian.edge.cache.ReadResult;
import io.meridian.edge.link.Credential;
import io.meridian.edge.link.Position;
import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.command.Session.ReplyMode;
import io.meridian.metadata.Consistency;
import io.meridian.router.edge.protocol.SessionState;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A client's state after the commands that have been answered: enough to read from the cache for it, and to continue at
 * another origin. Confined to the event loop.
 */
final class ConnectionState {
    private static final Bytes DEFAULT_USER = Bytes.of("default");

    private Credential credential = Credential.ANONYMOUS;
    // The AUTH command that repeats the login; null for an anonymous client.
    private @Nullable Args login;
    private boolean isAuthenticated;
    private int databaseId = -1;
    // False from a login until the origin's next report.
    private boolean isDatabaseKnown;
    private int protocol = 2;
    private int selected;
    private String name = "";
    private String libraryName = "";
    private String libraryVersion = "";
    private ReplyMode replyMode = ReplyMode.ON;

    // The level from MERIDIAN CONSISTENCY, and the one in effect at the origin's last report.
    private @Nullable Consistency chosenLevel;
    private @Nullable Consistency reportedLevel;
    private boolean hasSynced;
    private Position position = Position.NONE;
    private ReadResult.@Nullable Served lastRead;

    private boolean isQueuing;
    private boolean isWatching;
    private boolean isMonitoring;
    private boolean isTracking;
    private final SubscriptionCounts subscriptions = new SubscriptionCounts();

    /** Follows a command that has succeeded. */
    void apply(CommandKind kind, Args line) {
        switch (kind) {
            case AUTH, HELLO -> applyLogin(kind, line);
            case SELECT -> selected = (int) line.longAt(1);
            case RESET -> reset();
            case SET_NAME -> name = line.textAt(2);
            case SET_INFO -> applyLibrary(line);
            case REPLY_MODE -> applyReplyMode(line);
            case TRACKING -> isTracking = line.isWord(2, "ON");
            case CONSISTENCY -> chosenLevel = line.count() > 2 ? levelIn(line) : chosenLevel;
            case MULTI -> isQueuing = true;
            case EXEC, DISCARD -> endTransaction();
            case WATCH -> isWatching = true;
            case UNWATCH -> isWatching = false;
            case MONITOR -> isMonitoring = true;
            case SYNC -> hasSynced = true;
            case READ -> lastRead = null;
            case OTHER, WRITE, QUIT, TOKEN, LAST, SUBSCRIPTION, CLUSTER_TOPOLOGY -> {}
        }
    }

    private void applyLogin(CommandKind kind, Args line) {
        Args auth = authIn(kind, line);
        if (auth != null) {
            login = auth;
            credential = credentialOf(auth);
            isDatabaseKnown = false;
            chosenLevel = null;
            reportedLevel = null;
        }
        isAuthenticated = true;
        if (kind == CommandKind.HELLO && line.count() > 1) {
            protocol = (int) line.longAt(1);
            int at = optionAt(line, "SETNAME");
            name = at < 0 ? name : line.textAt(at + 1);
        }
    }

    /** The login in an AUTH or HELLO, as {@code AUTH user password}; null if there is none. */
    static @Nullable Args authIn(CommandKind kind, Args line) {
        int at = kind == CommandKind.AUTH ? 0 : optionAt(line, "AUTH");
        if (at < 0 || (line.count() != 2 && at + 2 >= line.count())) {
            return null;
        }
        List<Bytes> pair = line.count() == 2
                ? List.of(DEFAULT_USER, line.bytesAt(1))
                : List.of(line.bytesAt(at + 1), line.bytesAt(at + 2));
        return Args.of(List.of(Bytes.of("AUTH"), pair.getFirst(), pair.getLast()));
    }

    static Credential credentialOf(Args auth) {
        return Credential.ofPassword(auth.bytesAt(1), auth.bytesAt(2));
    }

    /** The index of the last such option in a valid HELLO, or -1. */
    private static int optionAt(Args hello, String option) {
        int found = -1;
        for (int at = 2; at < hello.count(); at += hello.isWord(at, "AUTH") ? 3 : 2) {
            found = hello.isWord(at, option) ? at : found;
        }
        return found;
    }

    /** The level in MERIDIAN CONSISTENCY. Throws IllegalArgumentException for an unknown one. */
    private static Consistency levelIn(Args line) {
        return Consistency.parse(line.bytesFrom(2).stream().map(Bytes::toString).collect(Collectors.joining("=")));
    }

    private void applyLibrary(Args line) {
        if (line.isWord(2, "LIB-NAME")) {
            libraryName = line.textAt(3);
        } else {
            libraryVersion = line.textAt(3);
        }
    }

    private void applyReplyMode(Args line) {
        if (line.isWord(2, "ON")) {
            replyMode = ReplyMode.ON;
        } else if (replyMode != ReplyMode.OFF) {
            replyMode = line.isWord(2, "OFF") ? ReplyMode.OFF : ReplyMode.SKIP;
        }
    }

    /** Whether the anonymous database admits the client is not known until the origin's next report. */
    private void reset() {
        credential = Credential.ANONYMOUS;
        login = null;
        isAuthenticated = false;
        isDatabaseKnown = false;
        protocol = 2;
        selected = 0;
        name = "";
        replyMode = ReplyMode.ON;
        chosenLevel = null;
        reportedLevel = null;
        isMonitoring = false;
        isTracking = false;
        subscriptions.clear();
        endTransaction();
    }

    private void endTransaction() {
        isQueuing = false;
        isWatching = false;
    }

    /** Adopts an origin's report. Its token covers the earlier ones, unless a login has changed the database. */
    void adopt(SessionState report) {
        if (report.databaseId() != databaseId && databaseId >= 0) {
            hasSynced = false;
        }
        databaseId = report.databaseId();
        isAuthenticated = databaseId >= 0;
        isDatabaseKnown = isAuthenticated;
        selected = report.selected();
        reportedLevel = report.level();
        position = report.token().equals(position.text()) ? position : Position.parse(report.token());
    }

    /** Accepts a client without a login, because the cache has entries of the anonymous database. */
    void admitAnonymously() {
        isAuthenticated = true;
    }

    void served(ReadResult.Served read) {
        lastRead = read;
        position = read.position();
    }

    /** The commands that give a new connection this login, protocol version, database number and level. */
    List<Args> restoringCommands() {
        List<Args> commands = new ArrayList<>();
        if (login != null) {
            commands.add(login);
        }
        if (protocol != 2) {
            commands.add(Args.of("HELLO", Integer.toString(protocol)));
        }
        if (selected != 0) {
            commands.add(Args.of("SELECT", Integer.toString(selected)));
        }
        if (chosenLevel != null) {
            commands.add(Args.of("MERIDIAN", "CONSISTENCY", chosenLevel.text()));
        }
        return commands;
    }

    /** The commands that give a new connection this client's names. */
    List<Args> namingCommands() {
        return List.of(
                        Args.of("CLIENT", "SETNAME", name),
                        Args.of("CLIENT", "SETINFO", "LIB-NAME", libraryName),
                        Args.of("CLIENT", "SETINFO", "LIB-VER", libraryVersion))
                .stream()
                .filter(line -> line.lengthAt(line.count() - 1) > 0)
                .toList();
    }

    /** Whether the origin holds state for the client that the cache would bypass, and that no other origin has. */
    boolean isBoundToOrigin() {
        return isInTransaction() || isListening();
    }

    boolean isInTransaction() {
        return isQueuing || isWatching;
    }

    boolean isListening() {
        return isMonitoring || isTracking || subscriptions.isAny();
    }

    /** Whether the origin accepts only subscription commands, and sends messages in the form of replies. */
    boolean isResp2Subscriber() {
        return protocol == 2 && subscriptions.isAny();
    }

    /** Whether only an origin can serve reads at the connection's level. */
    boolean needsReadIndex() {
        Consistency level = effectiveLevel();
        return level != null && level.needsReadIndex();
    }

    /**
     * The level for a read from the cache; null for the credential's default. MERIDIAN SYNC promises that even eventual
     * reads see its token, but it has waited only for the origin, and not for the cache.
     */
    @Nullable
    Consistency readLevel() {
        return hasSynced && Consistency.EVENTUAL.equals(effectiveLevel()) ? Consistency.SESSION : chosenLevel;
    }

    private @Nullable Consistency effectiveLevel() {
        return chosenLevel == null ? reportedLevel : chosenLevel;
    }

    /** Whether CLIENT REPLY suppresses the next reply. */
    boolean isMuted() {
        return replyMode != ReplyMode.ON;
    }

    /** Records that a command has been answered, or would have been. */
    void replied() {
        if (replyMode == ReplyMode.SKIP) {
            replyMode = ReplyMode.ON;
        }
    }

    Credential credential() {
        return credential;
    }

    boolean isAuthenticated() {
        return isAuthenticated;
    }

    /** Whether the client has sent no login, and no origin has reported on it. */
    boolean isNew() {
        return login == null && !isAuthenticated;
    }

    /** The id of the current login's database, once an origin has reported it. */
    OptionalInt knownDatabaseId() {
        return isDatabaseKnown ? OptionalInt.of(databaseId) : OptionalInt.empty();
    }

    /** The database that buffered input is charged to. Unauthenticated clients count as a configured one. */
    int budgetId() {
        return Math.max(0, databaseId);
    }

    int protocol() {
        return protocol;
    }

    int selected() {
        return selected;
    }

    String name() {
        return name;
    }

    String libraryName() {
        return libraryName;
    }

    Position position() {
        return position;
    }

    /** The last read, if the cache has served it. */
    ReadResult.@Nullable Served lastRead() {
        return lastRead;
    }

    boolean isQueuing() {
        return isQueuing;
    }

    boolean isMonitoring() {
        return isMonitoring;
    }

    SubscriptionCounts subscriptions() {
        return subscriptions;
    }
}
