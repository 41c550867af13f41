// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.application;

import io.meridian.bench.client.Target;
import io.meridian.testkit.Program;
import io.meridian.testkit.SourceTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The scripts that a real client runs, with their arguments. Needs Node.js and the npm packages of the tests. */
final class Recording {
    private Recording() {}

    /** Runs {@code record.mjs}, and returns the client's EVAL commands. Arguments are in ISO 8859-1. */
    static List<List<String>> of(String client, Target target) throws IOException {
        String script = SourceTree.ROOT.resolve("bench/src/main/js/record.mjs").toString();
        Program.Result result =
                Program.run(List.of("node", script, client, Integer.toString(target.port()), target.token()), Map.of());
        if (result.status() != 0) {
            throw new IOException("the requests of " + client + " cannot be recorded: " + result.output());
        }
        return result.output()
                .lines()
                // The client may print warnings too.
                .filter(line -> line.matches("[0-9a-f,]+"))
                .map(line -> Stream.of(line.split(",", -1))
                        .map(hex -> new String(HexFormat.of().parseHex(hex), StandardCharsets.ISO_8859_1))
                        .toList())
                .toList();
    }
}
