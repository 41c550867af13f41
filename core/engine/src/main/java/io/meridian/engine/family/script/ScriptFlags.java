// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.script;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import java.util.List;
import java.util.function.Function;

/**
 * The flags in a script's shebang, such as {@code #!lua flags=no-writes,allow-stale}.
 *
 * @param hasShebang whether the script has a shebang
 * @param noWrites whether it declares that it only reads
 * @param allowsOom whether it may add data while memory is full
 * @param onlyKeys whether its commands may access only its declared keys
 * @param length the shebang's length without the line break, which stays in the script so that line numbers in
 *     errors match the source
 */
record ScriptFlags(boolean hasShebang, boolean noWrites, boolean allowsOom, boolean onlyKeys, int length) {
    static final ScriptFlags NONE = new ScriptFlags(false, false, false, false, 0);
    static final String NO_WRITES = "no-writes";
    static final String ALLOW_OOM = "allow-oom";

    /** Upstash's flag, which there lets scripts with different keys run concurrently. */
    static final String ONLY_KEYS = "allow-key-locking";

    /** The accepted flags. The middle three restrict where a script may run, and have no effect here. */
    static final List<String> KNOWN =
            List.of(NO_WRITES, ALLOW_OOM, "allow-stale", "no-cluster", "allow-cross-slot-keys", ONLY_KEYS);

    /** The flags that a function was registered with. */
    static ScriptFlags ofFunction(List<Bytes> flags) {
        return new ScriptFlags(
                true,
                flags.contains(Bytes.of(NO_WRITES)),
                flags.contains(Bytes.of(ALLOW_OOM)),
                flags.contains(Bytes.of(ONLY_KEYS)),
                0);
    }

    /** Parses the shebang. Errors match Redis' (eval.c, evalExtractShebangFlags). */
    static ScriptFlags of(Bytes text) {
        return of(
                text,
                line -> Shebang.words(line)
                        .orElseThrow(() -> new CommandException("ERR Invalid engine in script shebang")));
    }

    /** Validates the shebang as feature level 1 does, which splits at single spaces and does not support quotes. */
    static void checkAtBaseLevel(Bytes text) {
        var _ = of(text, line -> List.of(line.toString().split(" ", -1)));
    }

    private static ScriptFlags of(Bytes text, Function<Bytes, List<String>> splitter) {
        if (!Shebang.isIn(text)) {
            return NONE;
        }
        int end = Shebang.lengthIn(text);
        if (end == text.length()) {
            throw new CommandException("ERR Invalid script shebang");
        }
        boolean noWrites = false;
        boolean allowsOom = false;
        boolean onlyKeys = false;
        String[] words = splitter.apply(text.slice(0, end)).toArray(String[]::new);
        if (!words[0].equals("#!lua")) {
            throw invalid("Unexpected engine in script shebang: ", words[0]);
        }
        for (int i = 1; i < words.length; i++) {
            if (!words[i].startsWith("flags=")) {
                throw invalid("Unknown lua shebang option: ", words[i]);
            }
            String flags = words[i].substring("flags=".length());
            for (String flag : flags.isEmpty() ? new String[0] : flags.split(",", -1)) {
                if (!KNOWN.contains(flag)) {
                    throw invalid("Unexpected flag in script shebang: ", flag);
                }
                noWrites |= flag.equals(NO_WRITES);
                allowsOom |= flag.equals(ALLOW_OOM);
                onlyKeys |= flag.equals(ONLY_KEYS);
            }
        }
        return new ScriptFlags(true, noWrites, allowsOom, onlyKeys, end);
    }

    private static CommandException invalid(String message, String word) {
        return new CommandException(Errors.quoting("ERR " + message, Bytes.of(word), ""));
    }
}
