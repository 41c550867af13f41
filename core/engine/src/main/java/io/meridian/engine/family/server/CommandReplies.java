// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.server;

import io.meridian.engine.Reply;
import io.meridian.engine.command.AclCategory;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.KeyFlag;
import io.meridian.engine.command.KeySpec;
import io.meridian.engine.command.Spec;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** Builds the COMMAND replies for a command table row, in the format of Redis 7. */
final class CommandReplies {
    private CommandReplies() {}

    /** The ten elements of COMMAND INFO. The last one lists a container's subcommands. */
    static Reply info(Command command, CommandTable table) {
        Spec spec = command.spec();
        LegacyRange keys = LegacyRange.of(spec);
        return new Reply.Array(List.of(
                bulk(name(spec)),
                Reply.Int.of(spec.arity()),
                new Reply.Members(flags(spec).map(CommandReplies::status).toList()),
                Reply.Int.of(keys.first()),
                Reply.Int.of(keys.last()),
                Reply.Int.of(keys.step()),
                new Reply.Members(AclCategory.of(spec).stream()
                        .map(category -> status(category.text()))
                        .toList()),
                // No command tips: they are for proxies in front of a Redis Cluster, and here the node does the
                // routing.
                new Reply.Members(List.of()),
                new Reply.Members(
                        spec.keys().stream().map(CommandReplies::keySpec).toList()),
                new Reply.Members(
                        subcommands(spec, table).map(sub -> info(sub, table)).toList())));
    }

    /** COMMAND DOCS: a map from command names to maps. */
    static Reply docs(List<Command> commands, CommandTable table) {
        List<Reply> pairs = new ArrayList<>();
        for (Command command : commands) {
            Spec spec = command.spec();
            List<Reply> fields = new ArrayList<>();
            fields.add(bulk("summary"));
            fields.add(bulk(CommandSummaries.of(spec.name())));
            fields.add(bulk("since"));
            fields.add(bulk(spec.since()));
            fields.add(bulk("group"));
            fields.add(bulk(spec.family().group()));
            if (spec.has(Flag.FROM_NODES)) {
                fields.add(bulk("doc_flags"));
                fields.add(new Reply.Members(List.of(status("syscmd"))));
            }
            List<Argument> arguments = CommandSyntax.of(spec.name());
            if (!arguments.isEmpty()) {
                fields.add(bulk("arguments"));
                fields.add(Argument.reply(arguments));
            }
            List<Command> subcommands = subcommands(spec, table).toList();
            if (!subcommands.isEmpty()) {
                fields.add(bulk("subcommands"));
                fields.add(docs(subcommands, table));
            }
            pairs.add(bulk(name(spec)));
            pairs.add(new Reply.Pairs(fields));
        }
        return new Reply.Pairs(pairs);
    }

    /** Key flags, in Redis' order. */
    static Reply keyFlags(Set<KeyFlag> flags) {
        return new Reply.Members(
                flags.stream().sorted().map(flag -> status(flag.text())).toList());
    }

    /**
     * The flags that COMMAND INFO shows: excluding those that are only ACL categories, and including those implied by
     * key specs.
     */
    static Stream<String> flags(Spec spec) {
        Stream<Flag> stated = spec.flags().stream()
                .filter(Flag::isReported)
                .filter(flag -> !spec.has(Flag.HIDES_READ_WRITE) || (flag != Flag.READONLY && flag != Flag.WRITE));
        boolean movable = spec.keys().stream().anyMatch(KeySpec::isMovable);
        return Stream.concat(stated, movable ? Stream.of(Flag.MOVABLEKEYS) : Stream.of())
                .map(flag -> flag.name().toLowerCase(Locale.ROOT));
    }

    static String name(Spec spec) {
        return spec.name().toLowerCase(Locale.ROOT);
    }

    static Stream<Command> subcommands(Spec container, CommandTable table) {
        String prefix = container.name() + "|";
        return container.isContainer()
                ? table.commands().stream().filter(sub -> sub.spec().name().startsWith(prefix))
                : Stream.of();
    }

    /** A key spec: where the keys are, and how the command accesses them. */
    static Reply keySpec(KeySpec keys) {
        return new Reply.Pairs(List.of(
                bulk("flags"),
                keyFlags(keys.flags()),
                bulk("begin_search"),
                switch (keys.begin()) {
                    case KeySpec.Index index -> typed("index", bulk("index"), Reply.Int.of(index.at()));
                    case KeySpec.Keyword keyword ->
                        typed(
                                "keyword",
                                bulk("keyword"),
                                bulk(keyword.word()),
                                bulk("startfrom"),
                                Reply.Int.of(keyword.from()));
                    case KeySpec.Unknown _ -> typed("unknown");
                },
                bulk("find_keys"),
                switch (keys.find()) {
                    case KeySpec.Range range ->
                        typed(
                                "range",
                                bulk("lastkey"),
                                Reply.Int.of(range.last()),
                                bulk("keystep"),
                                Reply.Int.of(range.step()),
                                bulk("limit"),
                                Reply.Int.of(range.limit()));
                    case KeySpec.Counted counted ->
                        typed(
                                "keynum",
                                bulk("keynumidx"),
                                Reply.Int.of(counted.countAt()),
                                bulk("firstkey"),
                                Reply.Int.of(counted.firstKey()),
                                bulk("keystep"),
                                Reply.Int.of(counted.step()));
                    case KeySpec.Unknown _ -> typed("unknown");
                }));
    }

    private static Reply typed(String type, Reply... pairs) {
        return new Reply.Pairs(List.of(bulk("type"), bulk(type), bulk("spec"), new Reply.Pairs(List.of(pairs))));
    }

    private static Reply bulk(String text) {
        return Reply.Bulk.of(text);
    }

    private static Reply status(String text) {
        return new Reply.Status(text);
    }

    /**
     * The first key, last key and step that old clients read; all zero if they cannot describe the keys.
     *
     * @param last counted from the end if negative
     */
    record LegacyRange(int first, int last, int step) {
        static LegacyRange of(Spec spec) {
            LegacyRange all = new LegacyRange(0, 0, 0);
            for (KeySpec key : spec.keys()) {
                if (!(key.begin() instanceof KeySpec.Index(int first) && key.find() instanceof KeySpec.Range range)) {
                    return all;
                }
                int last = range.last() < 0 ? range.last() : first + range.last();
                if (all.first == 0) {
                    all = new LegacyRange(first, last, range.step());
                } else if (all.last == first - 1) {
                    all = new LegacyRange(all.first, last, range.step());
                }
            }
            return all;
        }
    }
}
