// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.upstashsearch;

import static io.meridian.engine.command.Family.SEARCH;
import static io.meridian.engine.command.Flag.DENYOOM;
import static io.meridian.engine.command.Flag.NOSCRIPT;
import static io.meridian.engine.command.Flag.NO_MULTI;
import static io.meridian.engine.command.Flag.REMOVES;
import static io.meridian.engine.command.Flag.SCANS_ALL_KEYS;
import static io.meridian.engine.command.Flag.USES_HIDDEN_KEYS;
import static io.meridian.engine.command.Flag.USES_INDEX;
import static io.meridian.engine.command.KeyFlag.DELETE;
import static io.meridian.engine.command.KeyFlag.INSERT;
import static io.meridian.engine.command.KeyFlag.RM;
import static io.meridian.engine.command.KeyFlag.RW;
import static io.meridian.engine.command.KeySpec.NONE;
import static io.meridian.engine.command.KeySpec.key;
import static io.meridian.engine.index.IndexDefinition.Api.UPSTASH;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Replay;
import io.meridian.engine.index.IndexAccess;
import io.meridian.engine.index.IndexCatalog;
import io.meridian.engine.index.IndexDefinition;
import io.meridian.engine.index.IndexRequest;
import io.meridian.engine.index.IndexRequest.Wait;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.option.ArgReader;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Upstash's {@code SEARCH.*} commands. */
public final class SearchCommands {
    private static final String SINCE = "0.4.0";

    private final Supplier<CommandTable> table;

    /** The context of a deferred query. */
    public enum Documents {
        INDEXED,
        /** The index's stream is missing. It may have expired while the index still has its entries. */
        ABSENT
    }

    private SearchCommands(Supplier<CommandTable> table) {
        this.table = table;
    }

    public static List<Command> of(Supplier<CommandTable> table) {
        SearchCommands all = new SearchCommands(table);
        return Stream.of(
                        all.deferred("SEARCH.AGGREGATE", 4, Wait.UNTIL_TIMEOUT, Reply.NIL),
                        SEARCH.write("SEARCH.ALIASADD", 3, NONE, SINCE, all::addAlias, flags(DENYOOM))
                                .onReplay(Replay.REPLAYED),
                        SEARCH.write("SEARCH.ALIASDEL", 2, NONE, SINCE, all::removeAlias, flags(REMOVES))
                                .onReplay(Replay.REPLAYED),
                        all.deferred("SEARCH.COUNT", 3, Wait.UNTIL_TIMEOUT, Reply.Int.of(-1)),
                        SEARCH.write("SEARCH.CREATE", -8, key(1, RW, INSERT), SINCE, all::create, flags(DENYOOM)),
                        all.deferred("SEARCH.DESCRIBE", 2, Wait.BRIEFLY, Reply.NIL),
                        SEARCH.write("SEARCH.DROP", 2, key(1, RM, DELETE), SINCE, all::drop, flags()),
                        SEARCH.read("SEARCH.LISTALIASES", 1, NONE, SINCE, all::listAliases, flags()),
                        SEARCH.read("SEARCH.LISTINDEXES", -1, NONE, SINCE, all::listIndexes, flags(SCANS_ALL_KEYS)),
                        all.deferred("SEARCH.QUERY", -3, Wait.UNTIL_TIMEOUT, Reply.NIL),
                        all.deferred("SEARCH.REINDEX", 2, Wait.LONG, Reply.ZERO),
                        all.deferred("SEARCH.WAITINDEXING", 2, Wait.LONG, Reply.ZERO))
                .map(command -> command.atLevel(FeatureLevels.LEVEL_4))
                .toList();
    }

    private static Flag[] flags(Flag... own) {
        return Stream.concat(Stream.of(USES_INDEX, USES_HIDDEN_KEYS, NOSCRIPT), Stream.of(own))
                .toArray(Flag[]::new);
    }

    private Command deferred(String name, int arity, Wait patience, Reply ifMissing) {
        return SEARCH.read(
                name, arity, key(1), SINCE, args -> defer(args.retained(), patience, ifMissing), flags(NO_MULTI));
    }

    private Query defer(Args line, Wait patience, Reply ifMissing) {
        return keys -> {
            requireFirstDatabase(keys);
            Bytes key = resolve(keys, line.bytesAt(1));
            IndexAccess access = new IndexAccess(table.get(), line);
            access.requireKey(keys, key, false);
            Optional<SearchIndexValue> found = keys.find(key, SearchIndexValue.class);
            if (found.isEmpty()) {
                return ifMissing;
            }
            IndexDefinition definition = found.get().definitionAt(key);
            access.require(keys, definition, false);
            IndexCatalog.requireOneHome(keys, definition);
            boolean isAbsent = definition.source() == IndexDefinition.Source.STREAM
                    && keys.typeOf(definition.prefixes().getFirst()).isEmpty();
            return IndexRequest.defer(
                    keys, definition, line, isAbsent ? Documents.ABSENT : Documents.INDEXED, patience);
        };
    }

    /** The key that a name stands for. An index hides an alias of the same name. */
    private static Bytes resolve(KeyspaceView keys, Bytes name) {
        if (isIndex(keys, name)) {
            return name;
        }
        Bytes key = new Tables(keys.hiddenKeys())
                .find(IndexCatalog.ALIASES, IndexCatalog.keyOf(UPSTASH, name))
                .map(IndexCatalog.Alias::index)
                .orElse(name);
        KeyOwnership partial = keys.partialOwnership();
        if (partial != null && !partial.next().groupOf(key).equals(partial.group())) {
            throw new CommandException(partial.serves(key) ? Errors.KEYS_MOVING : Errors.CROSS_REGION);
        }
        return key;
    }

    private static boolean isIndex(KeyspaceView keys, Bytes key) {
        return keys.typeOf(key).filter(SearchIndexValue.TYPE::equals).isPresent();
    }

    private Mutation create(Args args) {
        Bytes key = args.bytesAt(1);
        IndexAccess access = new IndexAccess(table.get(), args);
        Creation wanted = Creation.parse(new ArgReader(args, 2));
        return (keys, _) -> {
            requireFirstDatabase(keys);
            IndexDefinition definition = wanted.index().definitionAt(key);
            access.require(keys, definition, false);
            Optional<SearchIndexValue> found = keys.find(key, SearchIndexValue.class);
            if (found.isPresent()) {
                if (wanted.mayExist() && found.get().defines(definition)) {
                    return Reply.ZERO;
                }
                throw new CommandException(Errors.quoting(
                        "ERR Index ",
                        key,
                        wanted.mayExist() ? " already exists with a different configuration" : " already exists"));
            }
            requireUnindexedStream(keys, definition);
            IndexCatalog.put(keys, definition);
            keys.put(key, wanted.index().frozen(), Keyspace.NEVER);
            return Reply.ONE;
        };
    }

    private static void requireUnindexedStream(KeyspaceView keys, IndexDefinition wanted) {
        if (wanted.source() != IndexDefinition.Source.STREAM) {
            return;
        }
        KeyOwnership partial = keys.partialOwnership();
        for (IndexDefinition other : IndexCatalog.list(keys, IndexCatalog.DEFINITIONS, UPSTASH)) {
            if (other.source() == wanted.source()
                    && other.prefixes().equals(wanted.prefixes())
                    && (partial == null || partial.serves(other.name()))
                    && keys.peek(other.name()).orElse(null) instanceof SearchIndexValue held
                    && held.defines(other)) {
                throw new CommandException(
                        Errors.quoting("ERR the stream ", wanted.prefixes().getFirst(), " already has an index"));
            }
        }
    }

    private Mutation drop(Args args) {
        Bytes key = args.bytesAt(1);
        IndexAccess access = new IndexAccess(table.get(), args);
        return (keys, _) -> {
            requireFirstDatabase(keys);
            Optional<SearchIndexValue> found = keys.find(key, SearchIndexValue.class);
            if (found.isEmpty()) {
                return Reply.ZERO;
            }
            access.require(keys, found.get().definitionAt(key), false);
            var _ = new Tables(keys.hiddenKeys()).remove(IndexCatalog.DEFINITIONS, IndexCatalog.keyOf(UPSTASH, key));
            return keys.remove(key) ? Reply.ONE : Reply.ZERO;
        };
    }

    private Mutation addAlias(Args args) {
        IndexCatalog.Alias alias = new IndexCatalog.Alias(args.bytesAt(1), args.bytesAt(2));
        IndexAccess access = new IndexAccess(table.get(), args);
        return (keys, _) -> {
            requireFirstDatabase(keys);
            access.requireKey(keys, alias.name(), true);
            access.requireKey(keys, alias.index(), false);
            boolean isNew = new Tables(keys.hiddenKeys())
                            .sizeOf(IndexCatalog.ALIASES, IndexCatalog.keyOf(UPSTASH, alias.name()))
                    == 0;
            IndexCatalog.put(keys, UPSTASH, alias);
            return Reply.Int.of(isNew ? 1 : 2);
        };
    }

    private Mutation removeAlias(Args args) {
        Bytes name = args.bytesAt(1);
        IndexAccess access = new IndexAccess(table.get(), args);
        return (keys, _) -> {
            requireFirstDatabase(keys);
            access.requireKey(keys, name, true);
            return new Tables(keys.hiddenKeys()).remove(IndexCatalog.ALIASES, IndexCatalog.keyOf(UPSTASH, name))
                    ? Reply.ONE
                    : Reply.ZERO;
        };
    }

    private Query listAliases(Args args) {
        IndexAccess access = new IndexAccess(table.get(), args);
        return keys -> {
            requireFirstDatabase(keys);
            List<Reply> pairs = new ArrayList<>();
            for (IndexCatalog.Alias alias : IndexCatalog.list(keys, IndexCatalog.ALIASES, UPSTASH)) {
                keys.chargeWork(1 + (alias.name().length() + alias.index().length()) / Value.BYTES_PER_WORK_UNIT);
                if (access.allowsKey(keys, alias.name(), false) && access.allowsKey(keys, alias.index(), false)) {
                    pairs.add(new Reply.Array(List.of(
                            new Reply.Bulk(alias.name().copy()),
                            new Reply.Bulk(alias.index().copy()))));
                }
            }
            return new Reply.Array(pairs);
        };
    }

    private Query listIndexes(Args args) {
        IndexAccess access = new IndexAccess(table.get(), args);
        IndexListing listing = IndexListing.parse(new ArgReader(args, 1));
        return keys -> {
            requireFirstDatabase(keys);
            return listing.reply(keys, key -> access.allowsKey(keys, key, false));
        };
    }

    private static void requireFirstDatabase(KeyspaceView keys) {
        if (keys.number() != 0) {
            throw new CommandException("ERR indexes exist only in database 0");
        }
    }
}
