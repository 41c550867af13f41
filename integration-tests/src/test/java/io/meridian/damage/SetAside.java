// SPDX-License-Identifier: Apache-2.0
package io.meridian.damage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.damage.Contents.Part;
import io.meridian.engine.family.AllCommands;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.files.StoreException;
import io.meridian.store.log.LogRecord;
import io.meridian.store.log.SegmentLog;
import io.meridian.store.lost.LostFolder;
import io.meridian.store.lost.LostWriter;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A folder of lost writes and a kept replica in a node's data directory. Each must give the operator all that it had,
 * or an error that names it.
 */
record SetAside(Path data, String node) {
    private static final String LOST = "lost-copy";
    private static final String KEPT = "kept-copy";
    private static final String WHOLE_REPLAY = "this would replay " + Contents.KEYS + " writes";

    private Path lost() {
        return data.resolve("store/lost").resolve(LOST);
    }

    private Path kept() {
        return data.resolve("store/kept").resolve(KEPT);
    }

    /** Makes both from a stopped replica, as if a failover had lost the writes of {@link Part#LOGGED}. */
    void create(Path replica, String group) throws IOException, StoreException {
        ReplicaFolder folder = ReplicaFolder.inspect(replica);
        try (LostWriter writer = new LostWriter(lost(), AllCommands.TABLE, group, folder.epoch());
                SegmentLog log = SegmentLog.open(folder.log(), _ -> {})) {
            for (long index = log.firstIndex(); index <= log.lastIndex(); index++) {
                LogRecord record = log.read(index).orElseThrow();
                String content = ISO_8859_1.decode(record.content().duplicate()).toString();
                writer.take(record, content.contains(Part.LOGGED + ":"));
            }
            assertThat(writer.finish()).isEqualTo(Contents.KEYS);
        }
        new LostFolder(lost()).recordCoverage(true);
        Template.copy(replica, lost().resolve(LostFolder.REPLICA));
        Template.copy(replica, kept().resolve(LostFolder.REPLICA));
        assertThat(new LostFolder(lost()).checkOutcomes(AllCommands.TABLE, _ -> true))
                .isEmpty();
    }

    void check(LocalCluster cluster, Path damaged) throws IOException {
        try (Operator operator = new Operator(cluster)) {
            assertThat(operator.post(node, "doctor").body()).contains("may contain writes that a failover lost");
            String replay = replay(operator, "dry-run=true&folder=" + LOST);
            if (!replay.contains(WHOLE_REPLAY)) {
                assertThat(damaged).as(replay).startsWithRaw(lost());
                assertThat(replay).contains("nothing was replayed", damaged.toString());
            }
            String export = replay(operator, "folder=" + KEPT);
            if (export.contains(kept() + " cannot be exported")) {
                assertThat(damaged).as(export).startsWithRaw(kept());
            } else {
                assertThat(exported()).as(export).contains(lastKeyOf(Part.SNAPSHOTTED), lastKeyOf(Part.LOGGED));
            }
        }
    }

    private static String lastKeyOf(Part part) {
        return Contents.keyOf(part, Contents.KEYS - 1);
    }

    private String exported() throws IOException {
        StringBuilder all = new StringBuilder();
        for (String file : Template.filesIn(kept())) {
            if (file.endsWith(LostFolder.OLD_KEYS_SUFFIX)) {
                all.append(Files.readString(kept().resolve(file), ISO_8859_1));
            }
        }
        return all.toString();
    }

    private String replay(Operator operator, String options) {
        String operation = "replay-lost?run=" + UUID.randomUUID() + "&" + options;
        AtomicReference<String> body = new AtomicReference<>("");
        Await.until(operation + " ends", () -> {
            HttpResponse<String> response = operator.post(node, operation);
            body.set(response.body());
            return response.statusCode() != 202;
        });
        return body.get();
    }
}
