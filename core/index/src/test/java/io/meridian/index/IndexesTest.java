// SPDX-License-Identifier: Apache-2.0
package io.meridian.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.EntryContext;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.index.IndexCatalog;
import io.meridian.engine.index.IndexHost;
import io.meridian.engine.index.IndexRequest;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.query.DeferredRead;
import io.meridian.engine.testing.Answer;
import io.meridian.engine.testing.HeapStorage;
import io.meridian.engine.testing.RedisCli;
import io.meridian.index.document.DocumentFields;
import io.meridian.index.search.IndexModel;
import io.meridian.testkit.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.lucene.codecs.KnnVectorsReader;
import org.apache.lucene.codecs.hnsw.HnswGraphProvider;
import org.apache.lucene.codecs.perfield.PerFieldKnnVectorsFormat;
import org.apache.lucene.index.CodecReader;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FSDirectory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An index against a plain scan of the keys, through everything that can happen to either. */
class IndexesTest {
    @TempDir
    Path folder;

    private final ProbeModel model = new ProbeModel();
    private final RedisCli redis = new RedisCli();
    private TestIndexes node;

    @BeforeEach
    void start() {
        node = new TestIndexes(folder, _ -> model, redis);
        define();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private void define() {
        IndexCatalog.put(
                redis.state().keyspace(0, 0, new EntryContext(1, redis.nowMillis(), 1)), ProbeModel.DEFINITION);
    }

    private IndexRequest request(Object context, IndexRequest.Wait patience) {
        KeyspaceView keys = redis.state().view(0, 0, redis.nowMillis(), 0);
        List<DeferredRead> rest = new ArrayList<>();
        keys.deferTo(rest::add);
        var _ = IndexRequest.defer(keys, ProbeModel.DEFINITION, Args.of("PROBE"), context, patience);
        return (IndexRequest) rest.getFirst();
    }

    private List<String> ask(Object context) {
        return texts(node.answer(request(context, IndexRequest.Wait.UNTIL_TIMEOUT)));
    }

    private static List<String> texts(Reply reply) {
        return new Answer("", reply)
                .items().stream().map(item -> new Answer("", item).text()).toList();
    }

    private List<String> scanned() {
        List<String> documents = new ArrayList<>();
        for (String key : texts(redis.run("KEYS doc:*").reply())) {
            if (redis.run("HGETALL " + key).reply() instanceof Reply.Aggregate all) {
                List<String> words = texts(all);
                Map<String, String> fields = new TreeMap<>();
                IntStream.range(0, words.size() / 2).forEach(i -> fields.put(words.get(2 * i), words.get(2 * i + 1)));
                if (!"bad".equals(fields.get("v"))) {
                    documents.add(key + " " + fields);
                }
            }
        }
        return documents;
    }

    private void assertEqualsKeys() {
        assertThat(ask("")).containsExactlyInAnyOrderElementsOf(scanned());
    }

    private void load(int count) {
        IntStream.range(0, count).forEach(i -> redis.run("HSET doc:%d v %d tag t%d".formatted(i, i, i % 500)));
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    @Test
    @Tag("scaled")
    void itEqualsTheKeysAfterAnyHistory() {
        long seed = Long.getLong("seed", new Random().nextLong());
        System.out.println("IndexesTest: -Dseed=" + seed);
        Random random = new Random(seed);
        for (int step = 0; step < Suite.scaled(2_000, 40_000); step++) {
            String key = (random.nextInt(5) == 0 ? "other:" : "doc:") + random.nextInt(30);
            int number = random.nextInt(100);
            switch (random.nextInt(32)) {
                case 0 -> redis.run("DEL " + key);
                case 1 -> redis.run("SET " + key + " string");
                case 2 -> redis.run("PEXPIRE " + key + " " + (1 + number));
                case 3 -> redis.run("PERSIST " + key);
                case 4 -> redis.run("HPEXPIRE " + key + " " + (1 + number) + " FIELDS 1 tag");
                case 5 -> redis.run("RENAME " + key + " doc:" + random.nextInt(30));
                case 6 -> redis.run("HDEL " + key + " v");
                case 7 -> redis.run("HSET " + key + " v bad");
                case 8 -> redis.run("MOVE " + key + " 1");
                case 9 ->
                    redis.run("EVAL \"redis.call('DEL', KEYS[1]); return redis.call('SETRANGE', 'x', 5e8, 'x')\" 1 "
                            + key);
                case 10, 11 -> redis.pass(number / 4);
                case 12 -> redis.removeExpired();
                case 13 -> HeapStorage.force(redis.state(), random::nextBoolean);
                case 14 -> disturb(number);
                case 15, 16, 17 -> assertEqualsKeys();
                case 18, 19, 20 -> redis.run("HSET " + key + " tag t" + number);
                default -> redis.run("HSET " + key + " v " + number);
            }
        }
    }

    private void disturb(int number) {
        switch (number % 8) {
            case 0 -> redis.run("SWAPDB 0 1");
            case 1 -> {
                redis.run("FLUSHDB");
                define();
            }
            case 2 -> node.restart();
            default -> node.tick();
        }
    }

    @Test
    void aQuerySeesOneMomentWhileTheKeysChangeDuringAScan() {
        load(3_000);
        CompletableFuture<Supplier<IndexHost.Answer>> search = new CompletableFuture<>();
        // Each mapped document takes a millisecond, so that the scan needs many turns.
        IndexModel.Factory slow = _ -> new ProbeModel(_ -> redis.pass(1));
        node.close();
        node = new TestIndexes(folder, slow, redis);
        node.indexes().prepare(node.replica(), request("", IndexRequest.Wait.LONG), search::complete);

        int turns = 0;
        List<Integer> moments = new ArrayList<>();
        while (node.step() && !search.isDone()) {
            redis.run("RENAME doc:%d doc:moved:%d".formatted(turns, turns));
            redis.run("HSET doc:%d tag changed".formatted(2_999 - turns++));
            moments.add(Set.copyOf(scanned()).hashCode());
        }

        assertThat(turns).isGreaterThan(3);
        assertThat(Set.copyOf(texts(search.join().get().reply())).hashCode()).isIn(moments);
    }

    @Test
    void aQueryThatWaitsTooLongFailsUnlessItMayReportAnIndexThatIsBehind() {
        load(10);
        CompletableFuture<Supplier<IndexHost.Answer>> strict = new CompletableFuture<>();
        CompletableFuture<Supplier<IndexHost.Answer>> brief = new CompletableFuture<>();
        node.indexes().prepare(node.replica(), request("", IndexRequest.Wait.UNTIL_TIMEOUT), strict::complete);
        node.indexes().prepare(node.replica(), request("", IndexRequest.Wait.BRIEFLY), brief::complete);

        redis.pass(6_000);
        node.indexes().tick();

        assertThat(((Reply.Failure) strict.join().get().reply()).kind()).isEqualTo(FailureKind.TRYAGAIN);
        assertThat(brief.join().get().reply()).isEqualTo(Reply.EMPTY_ARRAY);
    }

    @Test
    void graphsFindTheNeighboursAndSurviveARestart() throws IOException {
        int count = 5_000;
        load(count);
        assertThat(ask("")).hasSize(count);
        node.tick();
        node.restart();
        model.mapped = 0;

        int found = 0;
        for (long seed = -1; seed >= -20; seed--) {
            List<String> hits = new ArrayList<>(ask(new ProbeModel.Near(seed, "")));
            hits.retainAll(nearest(seed, IntStream.range(0, count)));
            found += hits.size();
            assertThat(ask(new ProbeModel.Near(seed, "t7")))
                    .as("all 10 that match the filter")
                    .isEqualTo(nearest(seed, IntStream.range(0, count).filter(i -> i % 500 == 7)));
        }

        assertThat(found).as("of 200").isGreaterThanOrEqualTo(185);
        assertThat(model.mapped).isZero();
        try (Directory directory = FSDirectory.open(files().getFirst().getParent());
                DirectoryReader reader = DirectoryReader.open(directory)) {
            assertThat(reader.leaves()).hasSize(1);
            KnnVectorsReader vectors = ((CodecReader) reader.leaves().getFirst().reader()).getVectorReader();
            assertThat(((HnswGraphProvider) ((PerFieldKnnVectorsFormat.FieldsReader) vectors).getFieldReader("v"))
                            .getGraph("v")
                            .size())
                    .isEqualTo(count);
        }
    }

    @Test
    void aNewReplicaCopiesTheGraphsOrElseBuildsThem(@TempDir Path others) {
        load(2_100);
        assertEqualsKeys();
        node.restart();
        Indexes peer = node.indexes();
        redis.run("HSET doc:1 v 7");
        redis.run("DEL doc:2");
        AtomicInteger requests = new AtomicInteger();
        Map<Function<Bytes, Reply>, Integer> mappedByPeer = Map.of(
                request -> requests.incrementAndGet() == 4 ? Reply.NIL : peer.serve(request), 1,
                request -> peer.serve(request) instanceof Reply.Array names ? names : Reply.Bulk.of("damaged"), 2_099,
                request -> peer.serve(request) instanceof Reply.Array names ? names : Reply.NIL, 2_099);

        mappedByPeer.forEach((answers, mapped) -> {
            node.close();
            node = new TestIndexes(others.resolve("node" + System.identityHashCode(answers)), _ -> model, redis);
            node.peer(answers);
            model.mapped = 0;
            assertEqualsKeys();
            assertThat(model.mapped).isEqualTo(mapped);
        });
    }

    @Test
    void aDuplicateStaysReachableAfterItsOriginalIsDeleted() {
        int count = 2_100;
        load(count);
        assertEqualsKeys();
        IntStream.range(0, count).forEach(i -> redis.run("HSET doc:copy" + i + " v " + i));
        commit();
        IntStream.range(0, count * 3 / 4).forEach(i -> redis.run("DEL doc:" + i));
        commit();
        commit();

        assertThat(IntStream.range(0, 500)
                        .filter(i -> !ask(new ProbeModel.Near(i, "")).contains("doc:copy" + i)))
                .as("missed, of 500")
                .hasSizeLessThanOrEqualTo(15);
    }

    @Test
    void aBackupHasNoDocumentThatWasDeletedBeforeItsRetention() throws IOException {
        Duration week = Duration.ofDays(7);
        load(2_100);
        assertEqualsKeys();
        commit();
        node.age(Duration.ofHours(1));
        assertThat(node.indexes().filesOf(node.replica(), Duration.ofMinutes(1)))
                .hasSize(1);

        redis.run("DEL doc:2");
        commit();
        assertThat(node.indexes().filesOf(node.replica(), week)).hasSize(1);
        assertThat(node.indexes().filesOf(node.replica(), Duration.ofMinutes(1)))
                .isEmpty();

        node.age(Duration.ofDays(8));
        commit();
        commit();
        assertThat(node.indexes().filesOf(node.replica(), week)).as("rewritten").hasSize(1);
        assertEqualsKeys();

        node.restart();
        assertThat(node.indexes().filesOf(node.replica(), week))
                .as("a closed index misses deletions")
                .isEmpty();
    }

    private void commit() {
        redis.pass(6_000);
        node.tick();
    }

    private static List<String> nearest(long seed, IntStream candidates) {
        float[] target = ProbeModel.vectorOf(seed);
        return candidates
                .mapToObj(i -> Map.entry(ProbeModel.VECTORS.distance(target, ProbeModel.vectorOf(i)), "doc:" + i))
                .sorted(Map.Entry.comparingByKey())
                .limit(10)
                .map(Map.Entry::getValue)
                .toList();
    }

    @Test
    void anyDamagedFileLeadsToARebuild() throws IOException {
        load(50);
        assertEqualsKeys();
        node.restart();
        for (int i = 0; i < files().size(); i++) {
            Path file = files().stream().sorted().toList().get(i);
            byte[] content = Files.readAllBytes(file);
            if (content.length > 0) {
                content[content.length / 2] ^= 1;
                Files.write(file, content);
            }
            assertEqualsKeys();
            node.restart();
        }
    }

    @Test
    void aLargeBacklogDelaysWritesAndAnOverflowLosesNothing() {
        load(1);
        assertEqualsKeys();
        String padding = "x".repeat(800);
        IntStream.range(0, 9_000).forEach(i -> redis.run("HSET doc:%d tag t".formatted(i)));
        assertThat(node.indexes().isBehind(0)).isTrue();
        assertThat(node.indexes().isBehind(1)).isFalse();
        IntStream.range(0, 9_000).forEach(i -> {
            redis.run("HSET doc:%s%d tag t".formatted(padding, i));
            redis.run("DEL doc:%s%d doc:%d".formatted(padding, i, i + 10));
        });

        assertThat(ask("")).hasSize(10);
        assertThat(node.indexes().isBehind(0)).isFalse();
    }

    @Test
    void keysThatAreLongerThanATermAreDistinct() {
        String key = "doc:" + "k".repeat(40_000);
        redis.run("HSET " + key + "1 tag a");
        redis.run("HSET " + key + "2 tag b");
        assertEqualsKeys();
        redis.run("DEL " + key + "1");
        assertThat(ask("")).containsExactly(key + "2 {tag=b}");
    }

    @Test
    void aFullDiskRefusesQueriesThatNeedChanges() {
        load(5);
        assertEqualsKeys();
        node.hasDiskSpace(false);
        node.restart();
        assertEqualsKeys();
        redis.run("HSET doc:1 tag new");

        assertThat(node.answer(request("", IndexRequest.Wait.UNTIL_TIMEOUT)))
                .isInstanceOfSatisfying(
                        Reply.Failure.class,
                        failure -> assertThat(failure.line())
                                .startsWith("TRYAGAIN")
                                .contains("disk"));
        assertThat(node.indexes().isBehind(0)).isFalse();

        node.hasDiskSpace(true);
        assertEqualsKeys();
    }

    @Test
    void aReplicaBuildsItsIndexesBeforeAnyQueryAndErasesDroppedOnes() throws IOException {
        load(5);
        node.tick();
        node.tick();
        assertThat(model.mapped).isEqualTo(5);

        redis.run("FLUSHALL");
        node.tick();
        assertThat(node.indexes().openCount()).isZero();
        assertThat(folder).isEmptyDirectory();

        define();
        assertEqualsKeys();
        node.restart();
        redis.run("FLUSHALL");
        Files.createDirectory(folder.resolve("unknown"));
        redis.pass(10_000);
        node.tick();
        assertThat(files()).as("a replica may yet arrive").isNotEmpty();
        redis.pass(600_000);
        node.tick();
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void anIndexThatOutgrowsTheQuotaIsErasedAndItsQueriesFail() throws IOException {
        node.close();
        // Each small hash gets a large column.
        node = new TestIndexes(
                folder,
                _ -> new ProbeModel(fields -> DocumentFields.addColumn(fields, "large", Bytes.of(new byte[100_000]))),
                redis);
        load(20);
        redis.pass(6_000);
        assertEqualsKeys();
        redis.pass(6_000);
        node.tick();
        redis.run("HSET doc:new tag t");

        assertThat(((Reply.Failure) node.answer(request("", IndexRequest.Wait.UNTIL_TIMEOUT))).line())
                .contains("disk quota");
        assertThat(files()).isEmpty();
    }

    @Test
    void databasesTakeTurnsHoweverManyIndexesTheyHave() {
        Queue<Runnable> threads = new ArrayDeque<>();
        FairQueue queue = new FairQueue(threads::add, 2);
        List<Integer> order = new ArrayList<>();
        List.of(1, 1, 1, 2, 3, 2).forEach(database -> queue.of(database).execute(() -> order.add(database)));

        while (!threads.isEmpty()) {
            threads.remove().run();
        }

        assertThat(order).containsExactly(1, 2, 1, 3, 2, 1);
    }

    @Test
    void aDatabaseWhoseTasksNeverEndLeavesAThreadForTheOthers() {
        Deque<Runnable> threads = new ArrayDeque<>();
        FairQueue queue = new FairQueue(threads::add, 3);
        List<Integer> order = new ArrayList<>();
        List.of(1, 1, 1, 1, 2, 2, 3).forEach(database -> queue.of(database).execute(() -> order.add(database)));

        while (threads.size() == 3) {
            threads.removeLast().run();
        }

        assertThat(order).containsExactly(2, 2, 3);
    }

    @Test
    void aQueryIsAnsweredWhileKeysChangeFasterThanTheyAreIndexed() {
        node.close();
        node = new TestIndexes(folder, _ -> new ProbeModel(_ -> redis.pass(1)), redis);
        load(600);
        assertEqualsKeys();
        Runnable changeAll = () -> IntStream.range(0, 600).forEach(i -> redis.run("HINCRBY doc:" + i + " views 1"));
        changeAll.run();
        List<String> atTheQuery = scanned();
        CompletableFuture<Supplier<IndexHost.Answer>> search = new CompletableFuture<>();
        node.indexes().prepare(node.replica(), request("", IndexRequest.Wait.UNTIL_TIMEOUT), search::complete);

        int turns = 0;
        for (; turns < 10 && node.step() && !search.isDone(); turns++) {
            changeAll.run();
        }

        assertThat(turns).as("a turn ends between two documents").isBetween(2, 9);
        assertThat(texts(search.join().get().reply())).containsExactlyInAnyOrderElementsOf(atTheQuery);
        node.work();
        assertThat(node.indexes().backlog())
                .as("what changed meanwhile is indexed without a tick")
                .isZero();
    }

    @Test
    void slowDocumentsDelayWritesAtASmallerBacklog() {
        node.close();
        node = new TestIndexes(folder, _ -> new ProbeModel(_ -> redis.pass(10)), redis);
        load(200);
        assertEqualsKeys();

        load(600);

        assertThat(node.indexes().isBehind(0)).isTrue();
        node.work();
        assertThat(node.indexes().isBehind(0)).isFalse();
    }
}
