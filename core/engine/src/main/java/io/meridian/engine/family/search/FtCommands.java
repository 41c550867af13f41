// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.search;

import static io.meridian.engine.command.Family.SEARCH;
import static io.meridian.engine.command.Flag.DENYOOM;
import static io.meridian.engine.command.Flag.NOSCRIPT;
import static io.meridian.engine.command.Flag.NO_MULTI;
import static io.meridian.engine.command.Flag.REMOVES;
import static io.meridian.engine.command.Flag.STEPPED;
import static io.meridian.engine.command.Flag.USES_HIDDEN_KEYS;
import static io.meridian.engine.command.Flag.USES_INDEX;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Glob;
import io.meridian.engine.Recomputed;
import io.meridian.engine.Reply;
import io.meridian.engine.command.AclCategory;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.KeySpec;
import io.meridian.engine.command.Replay;
import io.meridian.engine.family.hash.HashValue;
import io.meridian.engine.family.json.document.JsonValue;
import io.meridian.engine.family.search.QueryContext.Kind;
import io.meridian.engine.index.IndexAccess;
import io.meridian.engine.index.IndexCatalog;
import io.meridian.engine.index.IndexDefinition;
import io.meridian.engine.index.IndexRequest;
import io.meridian.engine.index.IndexRequest.Wait;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.value.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Redis' {@code FT.*} commands. */
public final class FtCommands {
    /** Limit (search): Keys that one step of {@code FT.DROPINDEX DD} examines | {STEP_KEYS} | Another step follows */
    private static final int STEP_KEYS = 2_000;

    /** Decoding a definition takes about as long as visiting one element for this many bytes. */
    private static final int BYTES_PER_WORK_UNIT = 16;

    private final Supplier<CommandTable> table;

    private FtCommands(Supplier<CommandTable> table) {
        this.table = table;
    }

    public static List<Command> commands(Supplier<CommandTable> table) {
        FtCommands ft = new FtCommands(table);
        return Stream.of(
                        ft.query("FT.AGGREGATE", -3, "1.1.0", Kind.AGGREGATE),
                        write("FT.ALIASADD", 3, "1.0.0", args -> ft.setAlias(args, false), Replay.MANUAL, DENYOOM),
                        write("FT.ALIASDEL", 2, "1.0.0", ft::removeAlias, Replay.MANUAL, REMOVES),
                        read("FT.ALIASLIST", 2, "8.10.0", ft::listAliases),
                        write("FT.ALIASUPDATE", 3, "1.0.0", args -> ft.setAlias(args, true), Replay.MANUAL, DENYOOM),
                        write("FT.ALTER", -6, "1.0.0", ft::alter, Replay.REPLAYED, DENYOOM),
                        SEARCH.container("FT.CONFIG", "1.0.0"),
                        read("FT.CONFIG|GET", 3, "1.0.0", FtCommands::settings),
                        write("FT.CONFIG|SET", 4, "1.0.0", FtCommands::set, Replay.MANUAL)
                                .categories(AclCategory.ADMIN),
                        write("FT.CREATE", -5, "1.0.0", ft::create, Replay.REPLAYED, DENYOOM),
                        SEARCH.container("FT.CURSOR", "1.1.0"),
                        read("FT.CURSOR|DEL", 4, "1.1.0", args -> ft.cursor(args, Kind.CURSOR_DEL), NO_MULTI),
                        read("FT.CURSOR|READ", -4, "1.1.0", ft::nextPage, NO_MULTI),
                        write("FT.DROPINDEX", -2, "2.0.0", ft::drop, Replay.MANUAL, REMOVES, STEPPED)
                                .withEvent(KeyEvent.DEL),
                        ft.query("FT.HYBRID", -7, "8.4.0", Kind.HYBRID),
                        ft.query("FT.INFO", 2, "1.0.0", Kind.INFO),
                        ft.query("FT.SEARCH", -3, "1.0.0", Kind.SEARCH),
                        ft.query("FT.TAGVALS", 3, "1.0.0", Kind.TAGVALS),
                        read("FT._LIST", 1, "2.0.0", ft::list))
                .map(command -> command.atLevel(FeatureLevels.LEVEL_4))
                .toList();
    }

    private static Command read(String name, int arity, String since, Command.Parser<Query> parser, Flag... flags) {
        return SEARCH.read(name, arity, KeySpec.NONE, since, parser, withCommon(flags));
    }

    private static Command write(
            String name, int arity, String since, Command.Parser<Command.Action> parser, Replay replay, Flag... flags) {
        return SEARCH.write(name, arity, KeySpec.NONE, since, parser, withCommon(flags))
                .onReplay(replay);
    }

    private static Flag[] withCommon(Flag... flags) {
        return Stream.concat(Stream.of(USES_INDEX, USES_HIDDEN_KEYS, NOSCRIPT), Stream.of(flags))
                .toArray(Flag[]::new);
    }

    private Command query(String name, int arity, String since, Kind kind) {
        return read(name, arity, since, args -> query(args.retained(), kind), NO_MULTI);
    }

    private Query query(Args line, Kind kind) {
        Query query = keys -> IndexRequest.defer(
                keys,
                queried(keys, line, 1, kind),
                line,
                QueryContext.of(kind, keys),
                kind == Kind.INFO ? Wait.BRIEFLY : Wait.UNTIL_TIMEOUT);
        return kind == Kind.AGGREGATE && line.hasWord(3, "WITHCURSOR") ? (IndexRequest.OnLeader) query::on : query;
    }

    private Query nextPage(Args args) {
        Args closing = Args.of(List.of(Bytes.of("FT.CURSOR"), Bytes.of("DEL"), args.bytesAt(2), args.bytesAt(3)));
        return new IndexRequest.NextPage(cursor(args, Kind.CURSOR_READ), closing.retained());
    }

    private IndexRequest.OnLeader cursor(Args args, Kind kind) {
        Args line = args.retained();
        // At the time 0 no document has expired. So the router never repeats the request to confirm an expiry, which
        // would skip a page.
        return keys -> keys.defer(new IndexRequest(
                keys.database(),
                keys.number(),
                queried(keys, line, 2, kind).retained(),
                line,
                QueryContext.of(kind, keys),
                Wait.BRIEFLY,
                keys.stored().changes(),
                0));
    }

    private IndexDefinition queried(KeyspaceView keys, Args line, int nameAt, Kind kind) {
        Bytes name = line.bytesAt(nameAt);
        // The error starts with the client's text, which must not pass for a code such as TRYAGAIN.
        IndexDefinition index = IndexNames.find(keys, name)
                .orElseThrow(() -> kind == Kind.INFO
                        ? IndexNames.unknown()
                        : new CommandException(Reply.Failure.ofScript(Errors.quoting("", name, ": no such index"))));
        new IndexAccess(table.get(), line).require(keys, index, false);
        return index;
    }

    private Mutation create(Args args) {
        IndexDefinition index = SchemaParser.definition(args);
        IndexAccess access = new IndexAccess(table.get(), args);
        return (keys, _) -> {
            if (keys.number() != 0) {
                throw new CommandException("Cannot create index on db != 0");
            }
            access.require(keys, index, false);
            if (IndexNames.find(keys, index.name()).isPresent()) {
                throw new CommandException("Index already exists");
            }
            store(keys, index);
            return Reply.OK;
        };
    }

    private Mutation alter(Args args) {
        Args line = args.retained();
        return (keys, _) -> {
            IndexDefinition index = IndexNames.require(keys, line.bytesAt(1));
            new IndexAccess(table.get(), line).require(keys, index, false);
            store(keys, SchemaParser.altered(index, line));
            return Reply.OK;
        };
    }

    private static void store(Keyspace keys, IndexDefinition index) {
        keys.chargeWork(index.schema().length());
        // The catalog decodes the other definitions too.
        var _ = all(keys);
        IndexCatalog.put(keys, index);
    }

    /** Lists the indexes, and charges for decoding them. */
    private static List<IndexDefinition> all(KeyspaceView keys) {
        List<IndexDefinition> indexes = IndexNames.indexes(keys);
        indexes.forEach(index -> keys.chargeWork(1 + index.schema().length() / BYTES_PER_WORK_UNIT));
        return indexes;
    }

    private Mutation drop(Args args) {
        Bytes name = args.bytesAt(1);
        IndexAccess access = new IndexAccess(table.get(), args);
        SearchArgs in = SearchArgs.of(args, 2);
        boolean deletesDocuments = in.take("DD");
        // Some clients send an empty argument in place of DD.
        var _ = !deletesDocuments && in.take("");
        boolean isStep = in.take("FROM");
        long from = isStep ? in.nextCount() : 0;
        in.end();
        return (keys, _) -> {
            IndexDefinition index = IndexNames.require(keys, name);
            access.require(keys, index, deletesDocuments);
            long next = deletesDocuments ? deleteDocuments(keys, index, from, isStep) : 0;
            if (next > 0) {
                return Reply.Int.of(next);
            }
            Tables tables = new Tables(keys.hiddenKeys());
            IndexNames.aliasesOf(keys, index)
                    .forEach(alias -> tables.remove(IndexCatalog.ALIASES, IndexNames.keyOf(alias)));
            tables.remove(IndexCatalog.DEFINITIONS, IndexNames.keyOf(index.name()));
            return Reply.OK;
        };
    }

    /** Returns the cursor of the next step, or 0 at the end. */
    private static long deleteDocuments(Keyspace keys, IndexDefinition index, long from, boolean isStep) {
        if (!Schema.of(index).filter().isEmpty()) {
            throw new CommandException("ERR DD deletes by prefix, so it is refused for an index with a FILTER");
        }
        IndexCatalog.requireOneHome(keys, index);
        ValueType wanted = index.source() == IndexDefinition.Source.HASH ? HashValue.TYPE : JsonValue.TYPE;
        keys.chargeWork(isStep ? Math.min(STEP_KEYS, keys.size()) : keys.size());
        List<Bytes> documents = new ArrayList<>();
        long next = keys.scan(from, isStep ? STEP_KEYS : Integer.MAX_VALUE, (key, type) -> {
            if (type.equals(wanted) && index.covers(key)) {
                documents.add(keys.keep(key));
            }
            return true;
        });
        keys.chargeWork(documents.size());
        documents.forEach(keys::remove);
        return next;
    }

    private Query list(Args args) {
        IndexAccess access = new IndexAccess(table.get(), args);
        return keys -> names(all(keys).stream()
                .filter(index -> access.allows(keys, index, false))
                .map(IndexDefinition::name));
    }

    private static Reply names(Stream<Bytes> names) {
        return new Reply.Members(names.<Reply>map(Reply.Bulk::new).toList());
    }

    private Mutation setAlias(Args args, boolean mayExist) {
        Bytes alias = args.bytesAt(1);
        Bytes name = args.bytesAt(2);
        IndexAccess access = new IndexAccess(table.get(), args);
        return (keys, _) -> {
            IndexDefinition index = IndexNames.named(keys, name)
                    .orElseThrow(() -> new CommandException("Unknown index name (or name is an alias itself)"));
            access.require(keys, index, false);
            if (IndexNames.named(keys, alias).isPresent()) {
                throw new CommandException("Alias conflicts with an existing index name");
            }
            IndexNames.aliased(keys, alias).ifPresent(previous -> {
                if (!mayExist) {
                    throw new CommandException("Alias already exists");
                }
                access.require(keys, previous, false);
            });
            IndexCatalog.put(keys, index.api(), new IndexCatalog.Alias(alias, name));
            return Reply.OK;
        };
    }

    private Mutation removeAlias(Args args) {
        Bytes alias = args.bytesAt(1);
        IndexAccess access = new IndexAccess(table.get(), args);
        return (keys, _) -> {
            access.require(
                    keys,
                    IndexNames.aliased(keys, alias).orElseThrow(() -> new CommandException("Alias does not exist")),
                    false);
            new Tables(keys.hiddenKeys()).remove(IndexCatalog.ALIASES, IndexNames.keyOf(alias));
            return Reply.OK;
        };
    }

    private Query listAliases(Args args) {
        Bytes name = args.bytesAt(1);
        IndexAccess access = new IndexAccess(table.get(), args);
        return keys -> {
            IndexDefinition index = IndexNames.require(keys, name);
            access.require(keys, index, false);
            return names(IndexNames.aliasesOf(keys, index).stream());
        };
    }

    private static Query settings(Args args) {
        Recomputed<Glob> compiled = Glob.ofArgument(args.bytesAt(2), true);
        return keys -> {
            Glob pattern = compiled.get(keys::expectParsed);
            List<Reply> pairs = new ArrayList<>();
            for (Setting setting : Setting.values()) {
                Bytes name = Bytes.of(setting.name());
                keys.chargeWork(pattern.workUnits(name));
                if (pattern.matches(name)) {
                    pairs.add(new Reply.Bulk(name));
                    pairs.add(Reply.Bulk.of(setting.valueIn(keys)));
                }
            }
            return new Reply.Streams(pairs);
        };
    }

    private static Mutation set(Args args) {
        Setting setting = SearchArgs.constant(Setting.class, args.bytesAt(2))
                .orElseThrow(() -> new CommandException("Invalid option"));
        String value = setting.parse(args.bytesAt(3));
        return (keys, _) -> {
            new Tables(keys.hiddenKeys()).put(IndexCatalog.SETTINGS, setting.key(), value);
            return Reply.OK;
        };
    }
}
