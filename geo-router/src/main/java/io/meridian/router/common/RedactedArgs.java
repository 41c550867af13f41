// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.common;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Spec;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Redacts and shortens a command's arguments for logs and monitors. */
public final class RedactedArgs {
    private static final Bytes SECRET = Bytes.of("(redacted)");

    /** The limit on the arguments of a shortened command, as in Redis (slowlog.h). */
    private static final int ARGS_MAX = 32;

    private RedactedArgs() {}

    /** The argument, or a placeholder if it may be a secret. The result shares the command's buffer. */
    public static Bytes at(Spec command, Args line, int index) {
        boolean isName = index < (command.isSubcommand() ? 2 : 1);
        return isName || !command.has(Flag.SECRETS) ? line.bytesAt(index) : SECRET;
    }

    /** The command with all possible secrets redacted. */
    public static Args line(CommandTable commands, Args line) {
        Optional<Spec> secret = commands.find(line).map(Command::spec).filter(spec -> spec.has(Flag.SECRETS));
        return secret.map(spec -> Args.of(IntStream.range(0, line.count())
                        .mapToObj(i -> at(spec, line, i))
                        .toList()))
                .orElse(line);
    }

    /** A redacted copy of a command's first arguments, each of which says how much of it is left out. */
    public static List<Bytes> shortened(Spec command, Args line, int argBytesMax) {
        int count = line.count() > ARGS_MAX ? ARGS_MAX - 1 : line.count();
        List<Bytes> args = new ArrayList<>(count + 1);
        for (int i = 0; i < count; i++) {
            Bytes arg = at(command, line, i);
            args.add(arg.length() > argBytesMax ? Bytes.of(truncate(arg, argBytesMax)) : arg.copy());
        }
        if (count < line.count()) {
            args.add(Bytes.of("... (" + (line.count() - count) + " more arguments)"));
        }
        return args;
    }

    /** The start of an argument, followed by the number of omitted bytes. */
    public static byte[] truncate(Bytes arg, int length) {
        byte[] suffix = ("... (" + (arg.length() - length) + " more bytes)").getBytes(StandardCharsets.US_ASCII);
        byte[] truncated = new byte[length + suffix.length];
        arg.slice(0, length).copyTo(truncated, 0);
        System.arraycopy(suffix, 0, truncated, length, suffix.length);
        return truncated;
    }
}
