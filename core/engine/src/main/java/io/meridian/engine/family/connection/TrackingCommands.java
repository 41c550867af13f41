// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.connection;

import static io.meridian.engine.command.Family.CONNECTION;
import static io.meridian.engine.command.Flag.LOADING;
import static io.meridian.engine.command.Flag.NEEDS_CONNECTION;
import static io.meridian.engine.command.Flag.NOSCRIPT;
import static io.meridian.engine.command.Flag.STALE;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Exchange;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Session;
import io.meridian.engine.command.Session.Tracking;
import io.meridian.engine.command.Session.Tracking.Mode;
import io.meridian.engine.command.Session.Tracking.Options;
import io.meridian.engine.option.ArgReader;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;

/** CLIENT TRACKING and related subcommands, which send invalidations for client-side caching. */
public final class TrackingCommands {
    private static final Flag[] CLIENT = {NEEDS_CONNECTION, NOSCRIPT, LOADING, STALE};

    public static final List<Command> ALL = List.of(
            CONNECTION.local("CLIENT|TRACKING", -3, "6.0.0", TrackingCommands::track, CLIENT),
            CONNECTION.local("CLIENT|CACHING", 3, "6.0.0", TrackingCommands::cache, CLIENT),
            CONNECTION.local("CLIENT|GETREDIR", 2, "6.0.0", _ -> TrackingCommands::redirection, CLIENT),
            CONNECTION.local("CLIENT|TRACKINGINFO", 2, "6.2.0", _ -> TrackingCommands::info, CLIENT));

    private static final Reply.Failure NOT_BROADCAST =
            new Reply.Failure("ERR PREFIX option requires BCAST mode to be enabled");
    private static final Reply.Failure BCAST_CHANGED =
            new Reply.Failure("ERR You can't switch BCAST mode on/off before disabling tracking for this client,"
                    + " and then re-enabling it with a different mode.");
    private static final Reply.Failure OPT_MODE_WITH_BCAST =
            new Reply.Failure("ERR OPTIN and OPTOUT are not compatible with BCAST");
    private static final Reply.Failure OPTIN_AND_OPTOUT =
            new Reply.Failure("ERR You can't specify both OPTIN mode and OPTOUT mode");
    private static final Reply.Failure OPT_MODE_CHANGED =
            new Reply.Failure("ERR You can't switch OPTIN/OPTOUT mode before disabling tracking for this client,"
                    + " and then re-enabling it with a different mode.");
    private static final Reply.Failure ONE_REDIRECTION =
            new Reply.Failure("ERR A client can only redirect to a single other client");
    private static final Reply.Failure NO_SUCH_CLIENT =
            new Reply.Failure("ERR The client ID you want redirect to does not exist");
    /** The maximum number of prefixes per client; each is compared with all the others. */
    private static final int PREFIXES_MAX = 1024;

    private static final Reply.Failure TOO_MANY_PREFIXES =
            new Reply.Failure("ERR too many prefixes: the limit per client is " + PREFIXES_MAX);
    private static final Reply.Failure CACHING_NEEDS_OPT_MODE =
            new Reply.Failure("ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or"
                    + " OPTOUT mode enabled");

    private TrackingCommands() {}

    private static Exchange track(Args args) {
        return session -> {
            OptionalLong target = redirectOf(args);
            if (target.isEmpty() || session.clients().find(target.getAsLong()).isPresent()) {
                return track(args, session, true);
            }
            Args kept = args.retained();
            return session.clients().findRedirectTarget(target.getAsLong(), exists -> track(kept, session, exists));
        };
    }

    /** The ID after the first REDIRECT; empty if there is none or it is not a number. */
    private static OptionalLong redirectOf(Args args) {
        int at = 3;
        while (at + 1 < args.count() && !args.isWord(at, "REDIRECT")) {
            at += args.isWord(at, "PREFIX") ? 2 : 1;
        }
        return at + 1 < args.count() ? Numbers.asLong(args.bytesAt(at + 1)) : OptionalLong.empty();
    }

    private static Reply track(Args args, Session session, boolean targetExists) {
        // Redis looks up the redirect target while parsing, so either error may come first.
        Requested requested = new Requested(args, targetExists);
        if (args.isWord(2, "ON")) {
            session.tracking().track(requested.options(session.tracking().options()));
        } else if (args.isWord(2, "OFF")) {
            session.tracking().track(Options.OFF);
        } else {
            throw Errors.syntax();
        }
        return Reply.OK;
    }

    /** The options after ON or OFF. */
    private static final class Requested {
        private final List<Bytes> prefixes = new ArrayList<>();
        private long redirect;
        private boolean broadcasts;
        private boolean optsIn;
        private boolean optsOut;
        private boolean isNoLoop;

        Requested(Args args, boolean targetExists) {
            ArgReader reader = new ArgReader(args, 3);
            while (reader.hasNext()) {
                if (reader.take("REDIRECT", 1)) {
                    if (redirect != 0) {
                        throw new CommandException(ONE_REDIRECTION);
                    }
                    redirect = reader.nextLong();
                    if (!targetExists) {
                        throw new CommandException(NO_SUCH_CLIENT);
                    }
                } else if (reader.take("PREFIX", 1)) {
                    prefixes.add(reader.next().copy());
                } else if (reader.take("BCAST")) {
                    broadcasts = true;
                } else if (reader.take("OPTIN")) {
                    optsIn = true;
                } else if (reader.take("OPTOUT")) {
                    optsOut = true;
                } else if (reader.take("NOLOOP")) {
                    isNoLoop = true;
                } else {
                    throw Errors.syntax();
                }
            }
        }

        /** The client's new options, merged with its previous ones. */
        Options options(Options before) {
            if (!broadcasts && !prefixes.isEmpty()) {
                throw new CommandException(NOT_BROADCAST);
            }
            if (before.mode() != Mode.OFF && broadcasts != (before.mode() == Mode.BROADCAST)) {
                throw new CommandException(BCAST_CHANGED);
            }
            if (broadcasts && (optsIn || optsOut)) {
                throw new CommandException(OPT_MODE_WITH_BCAST);
            }
            if (optsIn && optsOut) {
                throw new CommandException(OPTIN_AND_OPTOUT);
            }
            if ((optsIn && before.mode() == Mode.OPT_OUT) || (optsOut && before.mode() == Mode.OPT_IN)) {
                throw new CommandException(OPT_MODE_CHANGED);
            }
            Mode mode = broadcasts ? Mode.BROADCAST : optsIn ? Mode.OPT_IN : optsOut ? Mode.OPT_OUT : Mode.ALL;
            return new Options(mode, isNoLoop, redirect, broadcasts ? allPrefixes(before.prefixes()) : List.of());
        }

        private List<Bytes> allPrefixes(List<Bytes> before) {
            if (before.size() + prefixes.size() > PREFIXES_MAX) {
                throw new CommandException(TOO_MANY_PREFIXES);
            }
            for (int i = 0; i < prefixes.size(); i++) {
                checkNoOverlap(prefixes.get(i), before, "an existing");
                checkNoOverlap(prefixes.get(i), prefixes.subList(i + 1, prefixes.size()), "another provided");
            }
            NavigableSet<Bytes> all = new TreeSet<>(before);
            all.addAll(prefixes);
            if (prefixes.isEmpty()) {
                // The empty prefix matches every key. As in Redis, it may overlap with other prefixes.
                all.add(Bytes.EMPTY);
            }
            return List.copyOf(all);
        }

        private static void checkNoOverlap(Bytes prefix, List<Bytes> others, String which) {
            for (Bytes other : others) {
                int common = Math.min(prefix.length(), other.length());
                if (prefix.slice(0, common).equals(other.slice(0, common))) {
                    Bytes before = Errors.quoting("ERR Prefix '", prefix, "' overlaps with " + which + " prefix '");
                    throw new CommandException(
                            Errors.quoting(before, other, "'. Prefixes for a single client must not overlap."));
                }
            }
        }
    }

    private static Exchange cache(Args args) {
        boolean isYes = args.isWord(2, "YES");
        boolean isNo = args.isWord(2, "NO");
        return session -> {
            Mode mode = session.tracking().options().mode();
            if (mode == Mode.OFF) {
                throw new CommandException(CACHING_NEEDS_OPT_MODE);
            }
            if (isYes && mode != Mode.OPT_IN) {
                throw new CommandException(
                        "ERR CLIENT CACHING YES is only valid when tracking is enabled in OPTIN mode.");
            }
            if (isNo && mode != Mode.OPT_OUT) {
                throw new CommandException(
                        "ERR CLIENT CACHING NO is only valid when tracking is enabled in OPTOUT mode.");
            }
            if (!isYes && !isNo) {
                throw Errors.syntax();
            }
            session.tracking().markNextCommand();
            return Reply.OK;
        };
    }

    private static Reply redirection(Session session) {
        Options options = session.tracking().options();
        return Reply.Int.of(options.mode() == Mode.OFF ? -1 : options.redirect());
    }

    private static Reply info(Session session) {
        Tracking tracking = session.tracking();
        Options options = tracking.options();
        List<Reply> flags = new ArrayList<>();
        flags.add(Reply.Bulk.of(options.mode() == Mode.OFF ? "off" : "on"));
        switch (options.mode()) {
            case OFF, ALL -> {}
            case BROADCAST -> flags.add(Reply.Bulk.of("bcast"));
            case OPT_IN -> addChoice(flags, "optin", tracking.isNextCommandMarked(), "caching-yes");
            case OPT_OUT -> addChoice(flags, "optout", tracking.isNextCommandMarked(), "caching-no");
        }
        if (options.isNoLoop()) {
            flags.add(Reply.Bulk.of("noloop"));
        }
        if (tracking.isRedirectBroken()) {
            flags.add(Reply.Bulk.of("broken_redirect"));
        }
        return new Reply.Pairs(List.of(
                Reply.Bulk.of("flags"),
                new Reply.Members(flags),
                Reply.Bulk.of("redirect"),
                redirection(session),
                Reply.Bulk.of("prefixes"),
                new Reply.Array(
                        options.prefixes().stream().<Reply>map(Reply.Bulk::new).toList())));
    }

    private static void addChoice(List<Reply> flags, String mode, boolean hasChosen, String choice) {
        flags.add(Reply.Bulk.of(mode));
        if (hasChosen) {
            flags.add(Reply.Bulk.of(choice));
        }
    }
}
