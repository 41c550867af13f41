// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.server;

import static io.meridian.engine.command.Family.SERVER;
import static io.meridian.engine.command.Flag.ADMIN;
import static io.meridian.engine.command.Flag.LOADING;
import static io.meridian.engine.command.Flag.NOSCRIPT;
import static io.meridian.engine.command.Flag.STALE;

import io.meridian.engine.Args;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Exchange;
import io.meridian.engine.command.Help;
import io.meridian.engine.command.HotKeys;
import io.meridian.engine.command.HotKeys.Options;
import io.meridian.engine.command.HotKeys.Share;
import io.meridian.engine.command.HotKeys.Usage;
import io.meridian.engine.command.Session;
import io.meridian.engine.option.ArgReader;
import java.util.ArrayList;
import java.util.List;

/** HOTKEYS: finds the keys that use the most CPU time and network traffic on a node. */
public final class HotkeysCommands {
    public static final List<Command> ALL = List.of(
            SERVER.container("HOTKEYS", "8.6.0"),
            SERVER.local("HOTKEYS|GET", 2, "8.6.0", _ -> HotkeysCommands::get, ADMIN, NOSCRIPT),
            SERVER.local("HOTKEYS|RESET", 2, "8.6.0", _ -> HotkeysCommands::reset, ADMIN, NOSCRIPT),
            SERVER.local("HOTKEYS|START", -2, "8.6.0", HotkeysCommands::start, ADMIN, NOSCRIPT),
            SERVER.local("HOTKEYS|STOP", 2, "8.6.0", _ -> HotkeysCommands::stop, ADMIN, NOSCRIPT),
            SERVER.local("HOTKEYS|HELP", 2, "8.6.1", _ -> _ -> help(), LOADING, STALE));

    private static final int DEFAULT_KEYS = 10;
    private static final int KEYS_MAX = 64;
    private static final int SECONDS_MAX = 1_000_000;

    private HotkeysCommands() {}

    private static Exchange start(Args args) {
        ArgReader reader = new ArgReader(args, 2);
        if (!reader.take("METRICS", 1)) {
            throw new CommandException("ERR METRICS parameter is required");
        }
        long metrics = between(reader, 1, 2, "METRICS count must be positive");
        boolean time = false;
        boolean traffic = false;
        for (int i = 0; i < metrics; i++) {
            if (reader.take("CPU")) {
                rejectIf(time, "METRICS CPU defined more than once!");
                time = true;
            } else if (reader.take("NET")) {
                rejectIf(traffic, "METRICS NET defined more than once!");
                traffic = true;
            } else {
                throw new CommandException("ERR METRICS count does not match number of metric types provided");
            }
        }
        long count = DEFAULT_KEYS;
        long seconds = 0;
        long ratio = 1;
        while (reader.hasNext()) {
            if (reader.take("COUNT", 1)) {
                count = between(reader, 1, KEYS_MAX, "COUNT must be between 1 and " + KEYS_MAX);
            } else if (reader.take("DURATION", 1)) {
                seconds = between(reader, 1, SECONDS_MAX, "DURATION must be between 1 and " + SECONDS_MAX);
            } else if (reader.take("SAMPLE", 1)) {
                ratio = between(reader, 1, Integer.MAX_VALUE, "SAMPLE ratio must be positive");
            } else {
                rejectIf(reader.take("SLOTS", 1), "SLOTS is not supported: every node serves all slots");
                throw new CommandException(Errors.SYNTAX);
            }
        }
        Options wanted = new Options(time, traffic, (int) count, seconds * 1_000, (int) ratio);
        return session -> {
            rejectIf(!session.diagnostics().startHotKeys(wanted), "hotkey tracking session already in progress");
            return Reply.OK;
        };
    }

    private static long between(ArgReader reader, long min, long max, String message) {
        Reply.Failure refusal = new Reply.Failure("ERR " + message);
        long value = reader.nextLong(refusal);
        if (value < min || value > max) {
            throw new CommandException(refusal);
        }
        return value;
    }

    private static void rejectIf(boolean isInvalid, String message) {
        if (isInvalid) {
            throw new CommandException("ERR " + message);
        }
    }

    private static Reply stop(Session session) {
        return session.diagnostics().stopHotKeys() ? Reply.OK : Reply.NIL;
    }

    private static Reply reset(Session session) {
        rejectIf(
                session.diagnostics().hotKeys().filter(HotKeys::isActive).isPresent(),
                "hotkey tracking session in progress, stop tracking first");
        session.diagnostics().resetHotKeys();
        return Reply.OK;
    }

    private static Reply get(Session session) {
        return session.diagnostics().hotKeys().map(HotkeysCommands::report).orElse(Reply.NIL);
    }

    /** The reply of HOTKEYS GET. As in Redis, it is an array even in RESP3. */
    private static Reply report(HotKeys keys) {
        Options wanted = keys.options();
        List<Reply> out = new ArrayList<>();
        add(out, "tracking-active", keys.isActive() ? 1 : 0);
        add(out, "sample-ratio", wanted.ratio());
        out.add(Reply.Bulk.of("selected-slots"));
        out.add(new Reply.Array(List.of()));
        add(out, "all-commands-all-slots-us", keys.time().all());
        add(out, "net-bytes-all-commands-all-slots", keys.traffic().all());
        add(out, "collection-start-time-unix-ms", keys.startMillis());
        add(out, "collection-duration-ms", keys.millis());
        if (wanted.time()) {
            add(out, "total-cpu-time-user-ms", keys.cpu().userMillis());
            add(out, "total-cpu-time-sys-ms", keys.cpu().systemMillis());
        }
        if (wanted.traffic()) {
            add(out, "total-net-bytes", keys.traffic().attributed());
        }
        if (wanted.time()) {
            add(out, "by-cpu-time-us", keys.time());
        }
        if (wanted.traffic()) {
            add(out, "by-net-bytes", keys.traffic());
        }
        return new Reply.Array(out);
    }

    private static void add(List<Reply> out, String name, long value) {
        out.add(Reply.Bulk.of(name));
        out.add(Reply.Int.of(value));
    }

    private static void add(List<Reply> out, String name, Usage usage) {
        List<Reply> pairs = new ArrayList<>();
        for (Share share : usage.heaviest()) {
            pairs.add(new Reply.Bulk(share.key()));
            pairs.add(Reply.Int.of(share.amount()));
        }
        out.add(Reply.Bulk.of(name));
        out.add(new Reply.Array(pairs));
    }

    private static Reply help() {
        return Help.of(
                "HOTKEYS",
                "START METRICS <count> [CPU] [NET] [COUNT <keys>] [DURATION <seconds>] [SAMPLE <ratio>]",
                "    Start measuring CPU time and traffic per key, for this database on this node.",
                "STOP",
                "    Stop measuring, and keep the results.",
                "GET",
                "    Return the hottest keys, and the totals for all commands.",
                "RESET",
                "    Discard the results.");
    }
}
