// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.workload;

import io.meridian.chaos.client.Answer;
import io.meridian.simulation.check.History;
import io.meridian.simulation.cluster.Invariant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The client of a search index over tags, numbers and vectors. */
final class Documents {
    private static final String INDEX = "documents";
    private static final int KEYS = 40;

    private static final String CREATE = "FT.CREATE " + INDEX + " PREFIX 1 doc: SCHEMA v TAG t TAG n NUMERIC"
            + " e VECTOR HNSW 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2";

    /** Any eight printable characters are two floats. */
    private static final String WRITE = """
            redis.call('INCR', 'document-writes')
            for i = ARGV[2], ARGV[3] do
              local e = string.char(48 + i, 48, 48 + i, 65, 48, 48, 48 + #ARGV[1] * i % 64, 65)
              redis.call('HSET', 'doc:' .. i, 'v', ARGV[1], 't', 'x', 'n', i, 'e', e)
            end
            return 0""";

    /** Runs a command on each document of a range. */
    private static final String ON_EACH = """
        redis.call('INCR', 'document-writes')
        for i = ARGV[1], ARGV[2] do redis.call(ARGV[3], 'doc:' .. i, unpack(ARGV, 4)) end
        return 0""";

    private static final String RENAME =
            "redis.call('INCR', 'document-writes') return redis.pcall('RENAME', KEYS[1], KEYS[2])";

    /** Includes the number of writes, because a document may come and go between two reads. */
    private static final String READ_ALL = """
            local found = {redis.call('GET', 'document-writes') or ''}
            for i = 0, %d do
              local v = redis.call('HGET', 'doc:' .. i, ARGV[1]) and redis.call('HGET', 'doc:' .. i, 'v')
              found[#found + 1] = v and 'doc:' .. i .. v or nil
            end
            return found""".formatted(KEYS);

    /** Finds the documents whose field {@code t} has not expired. */
    private static final String TAGGED = "@t:{x}";

    /** The others find every document. */
    private static final List<String> QUERIES =
            List.of(TAGGED, "*", "@n:[0 1000]", "*=>[KNN 100 @e $e EF_RUNTIME 200]");

    private Documents() {}

    /** Makes one call. */
    static void use(Session session, History history, SplittableRandom random) {
        int first = random.nextInt(KEYS);
        int last = random.nextBoolean() ? first : random.nextInt(first, KEYS);
        String key = "doc:" + first;
        int millis = random.nextInt(1, 2_000);
        Consumer<String> onEach = command -> session.call(Stream.concat(
                        Stream.of("EVAL", ON_EACH, "1", key),
                        Stream.of((first + " " + last + " " + command).split(" ", -1)))
                .toArray(String[]::new));
        switch (session.draw("call of an index", 26, random)) {
            case 0 -> session.call("FT.DROPINDEX", INDEX);
            case 1 -> session.call("EVAL", RENAME, "2", key, "doc:" + random.nextInt(KEYS));
            case 2, 3 -> onEach.accept("PEXPIRE " + millis);
            case 4, 5 -> onEach.accept("PERSIST");
            case 6 -> onEach.accept("HPEXPIRE " + millis + " FIELDS 1 t");
            case 7 -> onEach.accept("HPERSIST FIELDS 1 t");
            case 8, 9 -> session.call("DEL", key, "doc:" + last);
            case 10, 11, 12, 13, 14 ->
                session.call(
                        "EVAL", WRITE, "1", key, history.nextValue(), Integer.toString(first), Integer.toString(last));
            default -> compare(session, QUERIES.get(random.nextInt(QUERIES.size())));
        }
    }

    /** Makes every query. Returns false if one could not be compared. */
    static boolean checkAll(Session session) {
        return QUERIES.stream().allMatch(query -> compare(session, query));
    }

    /** Searches between two reads of the keys; returns false if those differ, or if anything was refused. */
    private static boolean compare(Session session, String query) {
        Optional<List<?>> before = read(session, query);
        if (before.isEmpty()) {
            return false;
        }
        List<String> search = new ArrayList<>(List.of("FT.SEARCH", INDEX, query));
        search.addAll(List.of("RETURN 1 v LIMIT 0 100 PARAMS 2 e 000A000A DIALECT 2".split(" ", -1)));
        if (!(session.call(search.toArray(String[]::new)) instanceof Answer.Value(List<?> hits))) {
            if (session.lastError().endsWith("no such index")) {
                var _ = session.call(CREATE.split(" ", -1));
            }
            return false;
        }
        if (!read(session, query).equals(before)) {
            return false;
        }
        Set<Object> found = new HashSet<>();
        for (int i = 2; i < hits.size(); i += 2) {
            found.add(hits.get(i - 1).toString() + ((List<?>) hits.get(i)).getLast());
        }
        if (!found.equals(Set.copyOf(before.get().subList(1, before.get().size())))
                || !hits.getFirst().equals((long) found.size())) {
            throw Invariant.INDEXES.violated(session + " has " + before.get() + ", but " + query + " returns " + hits);
        }
        return true;
    }

    private static Optional<List<?>> read(Session session, String query) {
        return session.call("EVAL_RO", READ_ALL, "1", "doc:0", query.equals(TAGGED) ? "t" : "v")
                        instanceof Answer.Value(List<?> values)
                ? Optional.of(values)
                : Optional.empty();
    }
}
