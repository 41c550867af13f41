// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.acl;

import static io.meridian.engine.FeatureLevels.LEVEL_3;
import static io.meridian.engine.FeatureLevels.LEVEL_4;
import static io.meridian.engine.command.Family.MERIDIAN;
import static io.meridian.engine.command.Flag.ADMIN;
import static io.meridian.engine.command.Flag.FROM_NODES;
import static io.meridian.engine.command.Flag.LOADING;
import static io.meridian.engine.command.Flag.NOSCRIPT;
import static io.meridian.engine.command.Flag.NO_MULTI;
import static io.meridian.engine.command.Flag.PASSES_WRITE_PAUSE;
import static io.meridian.engine.command.Flag.SECRETS;
import static io.meridian.engine.command.Flag.STALE;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Exchange;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.KeySpec;
import io.meridian.engine.command.Replay;
import io.meridian.engine.database.NonceTable;
import io.meridian.engine.database.NonceTable.Verdict;
import io.meridian.engine.keyspace.Keyspace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The commands behind signed REST requests: one hands out a user's key, and one prevents replays. */
public final class SignatureCommands {
    private static final String SINCE = "0.3.0";
    private static final String PART = "PART";
    private static final Flag[] SECRET = {NOSCRIPT, LOADING, STALE, SECRETS};
    private static final Flag[] INTERNAL = {FROM_NODES, ADMIN, NOSCRIPT, NO_MULTI, STALE, PASSES_WRITE_PAUSE};

    public static final List<Command> ALL = List.of(
            MERIDIAN.local("ACL|SIGNINGKEY", 4, SINCE, SignatureCommands::signingKey, SECRET)
                    .atLevel(LEVEL_3),
            MERIDIAN.write("MERIDIAN|NONCE", -3, KeySpec.NONE, SINCE, SignatureCommands::nonce, INTERNAL)
                    .onReplay(Replay.IGNORED)
                    .atLevel(LEVEL_3));

    private SignatureCommands() {}

    /** The command for {@link NonceTable#claim}. */
    public static Args claimLine(long createdSeconds, long fingerprint, long nowSeconds) {
        return Args.of(
                "MERIDIAN",
                "NONCE",
                Long.toString(nowSeconds),
                Long.toString(createdSeconds),
                Long.toString(fingerprint));
    }

    /** The command for {@link NonceTable#expire}. */
    public static Args expireLine(long nowSeconds) {
        return Args.of("MERIDIAN", "NONCE", Long.toString(nowSeconds));
    }

    /** The same expiry for a group of a split database other than its main one. Needs feature level 4. */
    public static Args forPart(Args line) {
        List<Bytes> words = new ArrayList<>(line.bytesFrom(0));
        words.add(Bytes.of(PART));
        return Args.of(words);
    }

    /** The claim for {@link NonceTable#claimInPart}. Needs feature level 4. */
    public static Args forPart(Args claim, long mainEpoch) {
        List<Bytes> words = new ArrayList<>(claim.bytesFrom(0));
        words.add(Bytes.of(Long.toString(mainEpoch)));
        return forPart(Args.of(words));
    }

    /** The verdict in the reply to a claim; empty if the reply is an error. */
    public static Optional<Verdict> verdictIn(Reply reply) {
        return Arrays.stream(Verdict.values())
                .filter(verdict -> reply.equals(Reply.Bulk.of(verdict.name())))
                .findFirst();
    }

    /** MERIDIAN NONCE now [created fingerprint [mainEpoch]] [PART] */
    private static Mutation nonce(Args args) {
        long nowSeconds = args.longAt(2);
        // Without PART, a former main group must refuse a node that has missed the move.
        boolean isPart = args.isWord(args.count() - 1, PART);
        if (isPart) {
            args.requireLevel(LEVEL_4);
        }
        Function<Keyspace, NonceTable> table = isPart ? Keyspace::noncesOfPartToChange : Keyspace::noncesToChange;
        int count = args.count() - (isPart ? 1 : 0);
        if (count == 3) {
            return (keys, _) -> {
                table.apply(keys).expire(nowSeconds);
                return Reply.OK;
            };
        }
        if (count != 5 && !(isPart && count == 6)) {
            throw new CommandException(Errors.wrongArity("MERIDIAN|NONCE"));
        }
        long createdSeconds = args.longAt(3);
        long fingerprint = args.longAt(4);
        if (count == 6) {
            long mainEpoch = args.longAt(5);
            return (keys, _) -> Reply.Bulk.of(table.apply(keys)
                    .claimInPart(createdSeconds, fingerprint, nowSeconds, mainEpoch)
                    .name());
        }
        return (keys, _) -> Reply.Bulk.of(
                table.apply(keys).claim(createdSeconds, fingerprint, nowSeconds).name());
    }

    private static Exchange signingKey(Args args) {
        Bytes user = args.bytesAt(2).copy();
        Bytes password = args.bytesAt(3).copy();
        return session -> session.login()
                .signingKey(user, password)
                .orElseThrow(() -> new CommandException(
                        Errors.quoting("ERR Wrong password or user \"", user, "\" does not exist")));
    }
}
