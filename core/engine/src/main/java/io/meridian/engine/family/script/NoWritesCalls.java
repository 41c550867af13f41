// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.script;

import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import io.meridian.engine.CommandException;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.script.FunctionLibraries;
import java.util.List;
import java.util.stream.Stream;

/** Determines whether a script or function has the {@code no-writes} flag, without running it. */
public final class NoWritesCalls {
    private NoWritesCalls() {}

    /** Checks the source of an EVAL; false if its shebang is invalid. */
    public static boolean isSetInSource(Bytes text) {
        try {
            return ScriptFlags.of(text).noWrites();
        } catch (CommandException invalid) {
            return false;
        }
    }

    /** Checks the SHA-1 of an EVALSHA or the name of an FCALL; false if it is unknown. */
    public static boolean isSetFor(KeyspaceView view, Bytes name) {
        Stream<Boolean> scripts = name.length() == Script.DIGEST_LENGTH
                ? view.scripts().find(Bytes.of(Casing.lower(name.toString()))).stream()
                        .map(NoWritesCalls::isSetInSource)
                : Stream.empty();
        Stream<Boolean> functions = view.scripts().libraries().owner(name).stream()
                .flatMap(library -> library.functions().stream())
                .filter(function -> FunctionLibraries.isNamed(function, name))
                .map(function -> ScriptFlags.ofFunction(function.flags()).noWrites());
        List<Boolean> all = Stream.concat(scripts, functions).toList();
        return !all.isEmpty() && !all.contains(false);
    }
}
