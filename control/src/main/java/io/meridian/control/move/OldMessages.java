// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import io.meridian.engine.Bytes;
import io.meridian.engine.queue.QueueTables;
import io.meridian.engine.queue.model.JsonWriter;
import io.meridian.engine.queue.model.Message;
import io.meridian.engine.queue.model.Target;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Lists the messages of a group's old copy of a queue, one JSON object per line, for an operator to publish again. */
final class OldMessages {
    private OldMessages() {}

    /** Writes and syncs the file, and returns the number of messages. They include those that have been delivered. */
    static long save(OldState.Walk walk, Path path) throws IOException {
        long count = 0;
        try (FileOutputStream file = new FileOutputStream(path.toFile())) {
            OutputStream out = new BufferedOutputStream(file);
            while (walk.take()) {
                List<Bytes> rows = new ArrayList<>();
                walk.cursor().visitTaken((_, _, _, _) -> {}, (key, value) -> {
                    if (key.at(0) == QueueTables.MESSAGES.tag()) {
                        rows.add(value);
                    }
                });
                for (Bytes row : rows) {
                    Bytes line = jsonOf(QueueTables.MESSAGES.codec().decode(row));
                    out.write(line.array(), line.offset(), line.length());
                    out.write('\n');
                    count++;
                }
            }
            out.flush();
            file.getFD().sync();
        }
        return count;
    }

    private static Bytes jsonOf(Message message) {
        Target target = message.spec().target();
        return new JsonWriter()
                .open('{')
                .field("messageId", message.id())
                .field("createdAt", message.createdMillis())
                .field("notBefore", message.notBeforeMillis())
                .field("queueName", message.spec().queue())
                .field("url", target.url())
                .field("method", target.method())
                .field("header", target.headers())
                .name("bodyBase64")
                .base64(message.spec().body())
                .close('}')
                .toBytes();
    }
}
