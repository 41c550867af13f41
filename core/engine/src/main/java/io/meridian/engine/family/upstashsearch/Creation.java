// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.upstashsearch;

import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Numbers;
import io.meridian.engine.index.IndexDefinition;
import io.meridian.engine.index.IndexDefinition.Source;
import io.meridian.engine.option.ArgReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The arguments of SEARCH.CREATE after the index's name. */
record Creation(SearchIndexValue index, boolean mayExist) {
    /** Limit (search): Fields of a {@code SEARCH.CREATE} | {FIELDS_MAX} | Refused */
    private static final int FIELDS_MAX = 256;

    /** Limit (search): Prefixes and schema of a {@code SEARCH.CREATE} | {BYTES_MAX} | Refused */
    static final int BYTES_MAX = 32 << 10;

    static Creation parse(ArgReader reader) {
        Source source = null;
        List<Bytes> prefixes = List.of();
        Bytes stream = null;
        SearchSchema.Language language = SearchSchema.Language.ENGLISH;
        boolean mayExist = false;
        while (!reader.take("SCHEMA")) {
            if (reader.take("ON", 1)) {
                source = named("data type", reader.next(), Source.HASH, Source.JSON, Source.STRING, Source.STREAM);
                stream = source == Source.STREAM && reader.hasNext() ? reader.next() : null;
            } else if (prefixes.isEmpty() && reader.take("PREFIX", 1)) {
                long count = reader.nextLong();
                if (count < 1) {
                    throw new CommandException("ERR PREFIX needs at least one prefix");
                }
                prefixes = reader.next(count, Errors.SYNTAX);
            } else if (reader.take("LANGUAGE", 1)) {
                language = named("language", reader.next(), SearchSchema.Language.values());
            } else if (reader.take("EXISTSOK")) {
                mayExist = true;
            } else if (!reader.take("SKIPINITIALSCAN")) {
                throw Errors.syntax();
            }
        }
        if (source == null || (stream == null) == prefixes.isEmpty()) {
            throw new CommandException(
                    "ERR an index needs either ON HASH, JSON or STRING with PREFIX, or ON STREAM with a key");
        }
        SearchIndexValue index = new SearchIndexValue(
                source, stream == null ? prefixes : List.of(stream), new SearchSchema(language, fields(reader)));
        if (index.encodedBytes() > BYTES_MAX) {
            throw CommandException.limit("ERR the definition is larger than " + BYTES_MAX + " bytes");
        }
        requireDisjoint(prefixes);
        return new Creation(index, mayExist);
    }

    /** The arguments that {@link #parse} turns into this index. */
    static List<Bytes> wordsOf(SearchIndexValue index) {
        IndexDefinition definition = index.definitionAt(Bytes.EMPTY);
        SearchSchema schema = SearchSchema.CODEC.decode(definition.schema());
        List<Bytes> words = new ArrayList<>(
                List.of(Bytes.of("ON"), Bytes.of(definition.source().name())));
        if (definition.source() != Source.STREAM) {
            words.addAll(List.of(
                    Bytes.of("PREFIX"), Numbers.format(definition.prefixes().size())));
        }
        words.addAll(definition.prefixes());
        words.addAll(List.of(Bytes.of("LANGUAGE"), Bytes.of(schema.language().name()), Bytes.of("SCHEMA")));
        schema.fields().forEach(field -> words.addAll(field.words()));
        return words;
    }

    private static void requireDisjoint(List<Bytes> prefixes) {
        List<Bytes> sorted = prefixes.stream().sorted().toList();
        for (int i = 1; i < sorted.size(); i++) {
            if (sorted.get(i).startsWith(sorted.get(i - 1))) {
                throw new CommandException(Errors.quoting("ERR the prefix '", sorted.get(i), "' overlaps another"));
            }
        }
    }

    private static List<SearchSchema.Field> fields(ArgReader reader) {
        List<SearchSchema.Field> fields = new ArrayList<>();
        Set<Bytes> names = new TreeSet<>();
        do {
            if (reader.remaining() < 2) {
                throw new CommandException("ERR SCHEMA needs fields, each with a name and a type");
            }
            if (fields.size() == FIELDS_MAX) {
                throw CommandException.limit("ERR an index can have at most " + FIELDS_MAX + " fields");
            }
            SearchSchema.Field field = field(reader);
            if (!names.add(field.name())) {
                throw about(field.name(), "is declared twice");
            }
            fields.add(field);
        } while (reader.hasNext());
        return fields;
    }

    private static SearchSchema.Field field(ArgReader reader) {
        Bytes name = reader.next();
        if (name.isEmpty() || name.at(0) == '$') {
            throw about(name, "needs a name that is not empty and does not start with $");
        }
        SearchSchema.Type type = named("field type", reader.next(), SearchSchema.Type.values());
        boolean isFast = false;
        boolean skipsTokenizing = false;
        boolean skipsStemming = false;
        Bytes source = name;
        while (reader.hasNext() && !startsField(reader)) {
            if (reader.take("FAST")) {
                isFast = true;
            } else if (reader.take("NOTOKENIZE")) {
                skipsTokenizing = true;
            } else if (reader.take("NOSTEM")) {
                skipsStemming = true;
            } else if (reader.take("FROM", 1)) {
                source = reader.next();
            } else {
                break;
            }
        }
        if ((isFast && !type.isFixed() && type != SearchSchema.Type.KEYWORD)
                || (skipsTokenizing && type != SearchSchema.Type.TEXT)
                || (skipsStemming && !type.isText())) {
            throw about(name, "has an option that " + type + " does not support");
        }
        return new SearchSchema.Field(name, type, isFast, skipsTokenizing, skipsStemming, source);
    }

    /**
     * Whether a field follows, even if it is named like an option, as "from" is. Clients send types and options in
     * upper case, so only a word in another case that precedes a type in upper case counts as a name.
     */
    private static boolean startsField(ArgReader reader) {
        if (reader.remaining() < 2) {
            return false;
        }
        String word = reader.next().toString();
        String following = reader.next().toString();
        reader.skip(-2);
        return !word.equals(Casing.upper(word))
                && Stream.of(SearchSchema.Type.values())
                        .anyMatch(type -> type.name().equals(following));
    }

    @SafeVarargs
    private static <E extends Enum<E>> E named(String what, Bytes word, E... choices) {
        for (E choice : choices) {
            if (word.isWord(choice.name())) {
                return choice;
            }
        }
        throw new CommandException(Errors.quoting("ERR unknown " + what + " '", word, "'"));
    }

    private static CommandException about(Bytes field, String problem) {
        return new CommandException(Errors.quoting("ERR the field '", field, "' " + problem));
    }
}
