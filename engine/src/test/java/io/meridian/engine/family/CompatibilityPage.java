// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family;

import io.meridian.engine.command.Command;
import io.meridian.engine.command.Family;
import io.meridian.engine.command.Spec;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Renders docs/compatibility.md from the command table, Unsupported and the notes on what differs. */
final class CompatibilityPage {
    /** Those with a setting are compared with its default by ConfigurationPageTest. */
    private static final String LIMITS = """

        ## Limits

        Where Redis has a higher limit or none, more than this is refused with an error and has no effect. Only a write whose reply
        is too long was applied, as its error says: `UNKNOWN applied, but …`. [configuration.md](configuration.md) has the settings.

        | what | at most | setting |
        |---|---|---|
        | a key, or a channel | 32 KiB | `limits.key-bytes` |
        | one that a script names | 1 MiB |  |
        | a pattern; what it has between its first and its last `*` | 1 MiB; 256 characters |  |
        | a command, all its words together; over RESP a longer one also ends the connection | 10 MiB | `limits.request-bytes` |
        | the words of a command; more also end the connection | 1,048,576 |  |
        | a string | 64 MiB |  |
        | a reply, also that of EXEC as a whole: its strings, and 8 bytes for each item | 10 MiB | `limits.reply-bytes` |
        | the replies to reads that directly follow a write in a pipeline, together; clients share this limit | 64 MiB |  |
        | the items of a reply, where the notes below say so | 1,048,576 |  |
        | the text of a script | 512 KiB |  |
        | instructions of one run of a script, and bytes that it allocates; it ends there, and what it has written stays | 100,000,000; 64 MiB |  |
        | scripts that a database keeps: by EVAL the last ones used, by SCRIPT LOAD all | 500, 16 MiB; 16 MiB |  |
        | values that the paths of one JSON command visit; each value changed counts as 25 or more | 10,000,000 |  |
        | a JSON path: its text; its steps; brackets inside each other | 1 MiB; 256; 32 |  |
        | keys that one blocking command waits for | 1,024 |  |
        | work of one transaction, counted in elements visited (a long string counts as several); the commands behind the limit are not run, and are answered with an error | 67,108,864 |  |
        | a transaction, its watched keys among its bytes; each command and key counts 64 bytes more | 64 MiB | `limits.http-body-bytes`, up to 70 MiB of it; a 64th of a heap below 4 GiB, but no less than a command, and 21 MiB in the demo |
        | replies that a client leaves unread; with more, or with any once it has ended its side or sent QUIT, it is disconnected when it has read nothing for 10 s. From 1 MiB on none of its commands is taken until it reads, so that only the replies to those taken before can come to more: most clients that do not read wait, and stay connected. Before it has authenticated, a client is disconnected with 32 KiB unread, at once | 64 MiB | `limits.output-bytes-per-connection` |
        | what a client sends meanwhile, such as the rest of a pipeline that it writes before it reads (`client-query-buffer-limit`); with more, it gets an error behind the replies when it reads nothing for 10 to 20 s. All clients together have a quarter of the heap, in the demo 57 MiB; beyond that they wait, and are cut off one by one until the rest fits | 256 MiB | `limits.input-bytes-per-connection` |

        Beyond `limits.maxmemory`, commands that take memory are refused with `OOM`, see [operations.md](operations.md).
        """;

    private CompatibilityPage() {}

    /** Takes notes by command name. */
    static String render(Map<String, String> notes) {
        StringBuilder page = new StringBuilder("""
            # Compatibility with Redis 8.0

            <!-- Written by CompatibilityPageTest from the command table: change that, then run
                 mvn -pl engine -am test -Dtest=CompatibilityPageTest -Dsurefire.failIfNoSpecifiedTests=false -Ddocs.update -->

            Arity, flags, keys and ACL categories of every row are compared with what redis-server 8.0.2 says of it, and so
            are answers: of reads and writes on random commands, of local commands line by line. What later versions brought
            is compared with redis-server 8.8.0 as far as that has it; the rest follows the reference pages, and JSON those
            of RedisJSON. *Since* is the version that brought it. *Kind* says where it runs: a `read`
            on the nearest replica that is fresh enough, a `write` once on every replica in the order of the log, a `local`
            command on the node that the client is connected to. In a database with several homes a command on keys of more than
            one is [refused with `CROSSREGION`, or run in parts](moves.md#a-database-with-several-homes).

            """);
        long rows = AllCommands.TABLE.commands().stream()
                .filter(command ->
                        !command.spec().isContainer() || command.spec().accepts(1))
                .count();
        page.append("There are ")
                .append(rows)
                .append(" commands and subcommands.\n")
                .append(LIMITS);
        for (Family family : Family.values()) {
            family(page, family, notes);
        }
        unsupported(page, "Not yet", true);
        page.append("""

            Of what Redis 8 brings beside its core there is JSON; full-text search (`FT.*`), probabilistic types (`BF.*`, `CF.*`, `CMS.*`,
            `TOPK.*`, `TDIGEST.*`), time series (`TS.*`) and arrays (`AR*`) are not there.
            """);
        unsupported(page, "Never", false);
        return page.toString();
    }

    private static void family(StringBuilder page, Family family, Map<String, String> notes) {
        List<Command> rows = AllCommands.TABLE.commands().stream()
                .filter(command -> command.spec().family() == family)
                .filter(command ->
                        !command.spec().isContainer() || command.spec().accepts(1))
                .toList();
        if (rows.isEmpty()) {
            return;
        }
        String group = family.group();
        page.append("\n## ")
                .append(group.substring(0, 1).toUpperCase(Locale.ROOT))
                .append(group.substring(1))
                .append("\n\n| command | since | kind | notes |\n|---|---|---|---|\n");
        for (Command command : rows) {
            Spec spec = command.spec();
            page.append("| ")
                    .append(spec.name().replace('|', ' '))
                    .append(" | ")
                    .append(spec.since())
                    .append(" | ")
                    .append(kind(command))
                    .append(" | ")
                    .append(notes.getOrDefault(spec.name(), ""))
                    .append(" |\n");
        }
    }

    private static String kind(Command command) {
        return switch (command) {
            case Command.Read _ -> "read";
            case Command.Write _ -> "write";
            case Command.Local _ -> "local";
        };
    }

    private static void unsupported(StringBuilder page, String title, boolean planned) {
        page.append("\n## ").append(title).append("\n\n| commands | why |\n|---|---|\n");
        List<Unsupported.Group> groups = Stream.concat(Unsupported.GROUPS.stream(), Unsupported.NEWER.stream())
                .toList();
        for (Unsupported.Group group : groups) {
            if (group.planned() == planned) {
                String names = group.names().stream()
                        .map(name -> name.replace('|', ' '))
                        .collect(Collectors.joining(", "));
                page.append("| ")
                        .append(names)
                        .append(" | ")
                        .append(group.reason())
                        .append(" |\n");
            }
        }
    }
}
