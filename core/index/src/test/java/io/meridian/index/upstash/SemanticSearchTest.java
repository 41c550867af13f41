// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.upstash;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Use;
import io.meridian.engine.index.IndexRequest;
import io.meridian.index.TestIndexes;
import io.meridian.index.document.EmbeddingModel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** HYBRID fields and $ann, with a model that counts the letters a, b and c, and answers when the test lets it. */
final class SemanticSearchTest {
    @RegisterExtension
    private final SearchFixture search = new SearchFixture();

    private final List<String> sent = new ArrayList<>();
    private final Queue<Runnable> answers = new ArrayDeque<>();
    private Predicate<String> refuses = text -> text.contains("!");
    private boolean isDown;
    private int batchMax = Integer.MAX_VALUE;

    private Optional<EmbeddingModel> model(String id, int dimensions) {
        return Optional.of(new EmbeddingModel() {
            @Override
            public String id() {
                return id;
            }

            @Override
            public int dimensions() {
                return dimensions;
            }

            @Override
            public CompletableFuture<List<float[]>> embed(int database, List<String> texts) {
                sent.addAll(texts);
                CompletableFuture<List<float[]>> result = new CompletableFuture<>();
                answers.add(() -> {
                    if (texts.size() > batchMax
                            || texts.contains("poison")
                            || (isDown && !texts.equals(List.of("a")))) {
                        result.completeExceptionally(new CommandException("TRYAGAIN it is down"));
                    } else if (texts.stream().anyMatch(refuses)) {
                        result.completeExceptionally(new CommandException("ERR too long"));
                    } else {
                        result.complete(texts.stream()
                                .map(text -> vectorOf(text, dimensions))
                                .toList());
                    }
                });
                return result;
            }
        });
    }

    private static float[] vectorOf(String text, int dimensions) {
        float[] vector = new float[dimensions];
        text.chars()
                .filter(letter -> letter >= 'a' && letter < 'a' + dimensions)
                .forEach(letter -> vector[letter - 'a']++);
        return vector;
    }

    private void answerAll() {
        while (!answers.isEmpty()) {
            answers.remove().run();
        }
        search.indexes().redis.pass(100);
    }

    private static String ann(String text, String more) {
        return "{'$ann':{'field':'t','query':'" + text + "'" + more + "}}";
    }

    @BeforeEach
    void create() {
        search.model = model("first", 3);
        search.indexes().whileWaiting(this::answerAll);
        search.run("SEARCH.CREATE i ON HASH PREFIX 1 d: SCHEMA t HYBRID u HYBRID n U64 FAST")
                .is(Reply.ONE);
        var _ = search.run("HSET d:1 t aaa n 1");
        var _ = search.run("HSET d:2 t ab u ccc n 2");
        var _ = search.run("HSET d:3 t cc n 3");
    }

    @Test
    void itRanksByMeaningFiltersAndFuses() {
        assertThat(search.query(ann("a", ""), "NOCONTENT")).matches("\\[\\[d:1 1] \\[d:2 0.8535\\d*] \\[d:3 0.5]]");
        assertThat(search.ids(ann("a", ",'profile':'fast'"), "LIMIT 1 OFFSET 1"))
                .containsExactly("d:2");
        assertThat(search.ids(ann("a", ",'filter':{'n':{'$gt':1}}"), "LIMIT 2")).containsExactly("d:2", "d:3");
        assertThat(search.ids("{'\\u0024ann':{'field':'u','query':'a'}}")).containsExactly("d:2");
        assertThat(search.ids("{'$rrf':{'retrievers':[{'t':'cc'}," + ann("a", ",'weight':0.5") + "]}}"))
                .containsExactly("d:3", "d:1", "d:2");
    }

    @Test
    void aBatchWaitsForTheBudget() {
        NodeBudget budget = search.indexes().budget;
        budget.acquire(Use.INDEXING, 0, budget.bytesMax());
        search.indexes().tick();
        assertThat(sent).isEmpty();

        budget.release(Use.INDEXING, 0, budget.bytesMax());
        assertThat(search.ids(ann("c", ""))).hasSize(3).startsWith("d:3");
        assertThat(budget.used(Use.INDEXING)).isZero();
    }

    @Test
    void badQueriesAreRefused() {
        assertThat(search.query(ann(" ", ""), "")).isEqualTo("ERR 'query' must not be empty at filter.$ann");
        assertThat(search.query(ann("a", ",'profile':'x'"), "")).contains("must be fast");
        assertThat(search.query(ann("a", ",'weight':1"), "")).contains("only valid for a retriever inside $rrf");
        assertThat(search.query(ann("a", ""), "ORDERBY n")).contains("ORDERBY cannot");
        assertThat(search.query(ann("a!", ""), "")).isEqualTo("ERR too long");
        search.run("SEARCH.COUNT i", ann("a", ""), "")
                .fails("ERR only SEARCH.QUERY can search by meaning at filter.$ann");
    }

    @Test
    void aTextIsEmbeddedOnceAcrossOtherChangesAndRestarts() {
        search.run("SEARCH.WAITINDEXING i").is(Reply.ONE);
        var _ = search.run("HSET d:1 n 7");
        var _ = search.run("PEXPIRE d:2 100000");
        var _ = search.run("HSET d:2 t bb");
        assertThat(search.ids(ann("b", ""), "LIMIT 1")).containsExactly("d:2");
        search.indexes().restart();

        assertThat(search.ids(ann("c", ""))).containsExactly("d:3", "d:1", "d:2");
        assertThat(sent).containsExactlyInAnyOrder("aaa", "ab", "ccc", "cc", "bb", "b", "c");
        search.indexes().redis.pass(100_000);
        assertThat(search.ids(ann("c", ""))).containsExactly("d:3", "d:1");
    }

    @Test
    void anOutageFailsOnlySearchesByMeaningAndLosesNothing() {
        isDown = true;
        assertThat(search.ids("{'t':'aaa'}")).containsExactly("d:1");
        assertThat(search.query(ann("a", ""), ""))
                .startsWith("TRYAGAIN")
                .contains("waiting for embeddings", "it is down");
        assertThat(SearchFixture.textOf(search.run("SEARCH.DESCRIBE i").reply()))
                .contains("pendingUpdates 3");
        search.indexes().restart();
        isDown = false;

        assertThat(search.ids(ann("a", ""))).containsExactly("d:1", "d:2", "d:3");
    }

    @Test
    void aTextThatIsTooLongIsShortened() {
        refuses = text -> text.length() > 600;
        var _ = search.run("HSET d:4 t " + "b".repeat(1_000) + "c".repeat(5_000) + " u title");

        assertThat(search.ids(ann("b", ""))).containsExactly("d:4", "d:2", "d:1", "d:3");
    }

    @Test
    void aPassingRefusalShortensNothing() {
        search.run("SEARCH.WAITINDEXING i").is(Reply.ONE);
        AtomicInteger calls = new AtomicInteger();
        refuses = text -> text.length() > 1 && calls.incrementAndGet() <= 2;
        var _ = search.run("HSET d:4 t " + "c".repeat(1_000) + "b".repeat(5_000));

        assertThat(search.ids(ann("b", ""), "LIMIT 1")).containsExactly("d:4");
        assertThat(sent.getLast()).hasSize(6_000);
    }

    @Test
    void aTextThatFailsIsNamedUntilItIsAcceptedOrDeleted() {
        var _ = search.run("HSET d:4 t b!");
        assertThat(search.query(ann("a", ""), "")).startsWith("TRYAGAIN");
        assertThat(search.query(ann("a", ""), "")).contains("'d:4'", "too long");
        refuses = _ -> false;
        assertThat(search.ids(ann("b", ""), "LIMIT 1")).containsExactly("d:4");

        var _ = search.run("HSET d:5 t poison");
        assertThat(search.query(ann("a", ""), "")).contains("'d:5'", "it is down");
        var _ = search.run("DEL d:5");
        assertThat(search.ids(ann("a", ""))).hasSize(4);
    }

    @Test
    void batchesShrinkForAModelThatIsTooSlowForThem() {
        batchMax = 20;
        for (int i = 0; i < 60; i++) {
            var _ = search.run("HSET d:more" + i + " t b" + i);
        }

        search.run("SEARCH.WAITINDEXING i").is(Reply.ONE);

        assertThat(search.ids(ann("a", ""))).hasSize(63);
    }

    @Test
    void aQuerySeesOneMomentWhileTheDocumentsKeepChanging() {
        int[] version = {0};
        var _ = search.run("HSET d:moving0 t b0");
        search.indexes().whileWaiting(() -> {
            answerAll();
            var _ = search.run("DEL d:moving" + version[0]++);
            var _ = search.run("HSET d:moving" + version[0] + " t b" + version[0]);
            var _ = search.run("HSET d:1 t " + (version[0] % 2 == 0 ? "a" : "c") + version[0]);
        });
        for (int i = 0; i < 300; i++) {
            var _ = search.run("HSET d:old" + i + " t bc" + i);
        }

        for (int i = 0; i < 4; i++) {
            int earliest = version[0];
            List<String> found = search.ids(ann("b", ""));
            assertThat(found).hasSize(304).doesNotHaveDuplicates();
            assertThat(Integer.parseInt(found.getFirst().replace("d:moving", "")))
                    .isGreaterThanOrEqualTo(earliest);
            assertThat(search.query(ann("a", ",'filter':{'n':1}"), "")).matches("\\[\\[d:1 (1 .*t a|0.5 .*t c)\\d+.*");
        }
    }

    @Test
    void requestsThatWaitForTheModelLeaveRoomForOthers() {
        List<IndexRequest> requests = new ArrayList<>();
        TestIndexes node = search.indexes();
        node.redis.answerWith(request -> {
            requests.add(request);
            return Reply.NIL;
        });
        var _ = search.run("SEARCH.WAITINDEXING i");
        for (int i = 0; i < 1_100; i++) {
            node.indexes().prepare(node.replica(), requests.getFirst(), _ -> {});
        }
        node.redis.answerWith(node::answer);

        assertThat(search.ids("{'t':'aaa'}")).containsExactly("d:1");
    }

    @Test
    void aDocumentThatIsDeletedDuringItsCallDoesNotReturn() {
        assertThat(search.ids("{}")).hasSize(3);
        var _ = search.run("DEL d:1");
        answerAll();

        assertThat(search.ids(ann("a", ""))).containsExactly("d:2", "d:3");
    }

    @Test
    void anotherModelEmbedsEverythingAgain() {
        for (int i = 0; i < 2_500; i++) {
            var _ = search.run("HSET d:more" + i + " t ac" + i);
        }
        search.run("SEARCH.WAITINDEXING i").is(Reply.ONE);
        search.model = Optional.empty();
        search.indexes().restart();
        assertThat(search.query(ann("a", ""), "")).contains("has not set 'embeddings.search-model'");

        search.model = model("second", 2);
        search.indexes().restart();
        search.run("SEARCH.WAITINDEXING i").is(Reply.ONE);
        assertThat(search.ids(ann("b", ",'profile':'precise'"), "LIMIT 1")).containsExactly("d:2");
    }

    @Test
    void theEntriesOfAStreamAreEmbedded() {
        search.run("SEARCH.DROP i").is(Reply.ONE);
        search.run("SEARCH.CREATE i ON STREAM s SCHEMA t HYBRID").is(Reply.ONE);
        var _ = search.run("XADD s 1-1 t bb");
        var _ = search.run("XADD s 2-1 t aa");

        assertThat(search.ids(ann("a", ""))).containsExactly("2-1", "1-1");
    }
}
