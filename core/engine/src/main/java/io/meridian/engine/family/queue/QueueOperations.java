// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.queue;

import io.meridian.engine.Bytes;
import io.meridian.engine.codec.Codec;
import io.meridian.engine.codec.RecordTypes;
import io.meridian.engine.queue.QueueExtension;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.RestoreOperations;
import io.meridian.engine.queue.SigningKeyOperations;
import io.meridian.engine.queue.Sync;
import io.meridian.engine.queue.inspect.DeadLetterOperations;
import io.meridian.engine.queue.inspect.MessageOperations;
import io.meridian.engine.queue.inspect.ReadOverview;
import io.meridian.engine.queue.inspect.SearchMessages;
import io.meridian.engine.queue.manage.FifoQueueOperations;
import io.meridian.engine.queue.manage.FlowControlOperations;
import io.meridian.engine.queue.manage.QueueServiceOperations;
import io.meridian.engine.queue.manage.UrlGroupOperations;
import io.meridian.engine.queue.schedule.FireTicks;
import io.meridian.engine.queue.schedule.ScheduleEvents;
import io.meridian.engine.queue.schedule.ScheduleOperations;
import io.meridian.engine.queue.workflow.DeadRunOperations;
import io.meridian.engine.queue.workflow.EventOperations;
import io.meridian.engine.queue.workflow.RunOperations;
import io.meridian.engine.queue.workflow.RunQueries;
import io.meridian.engine.queue.workflow.Workflows;
import java.util.List;
import java.util.stream.Stream;

/** The operations that this version knows. The log names each by its simple class name, which must never change. */
public final class QueueOperations {
    /** The features that build on messages. */
    public static final List<QueueExtension> EXTENSIONS = List.of(new ScheduleEvents(), new Workflows());

    static final RecordTypes TYPES = new RecordTypes(
            "queue operation",
            Stream.of(
                    // Publishing and delivery.
                    List.of(Publish.class, ReadGroupDefaults.class, Sync.class),
                    operationsIn(SigningKeyOperations.class),
                    // Messages, dead letters and the log.
                    List.of(SearchMessages.class, ReadOverview.class),
                    operationsIn(MessageOperations.class),
                    operationsIn(DeadLetterOperations.class),
                    // FIFO queues, flow control, URL groups and schedules.
                    operationsIn(FifoQueueOperations.class),
                    operationsIn(FlowControlOperations.class),
                    operationsIn(UrlGroupOperations.class),
                    operationsIn(QueueServiceOperations.class),
                    operationsIn(ScheduleOperations.class),
                    List.of(FireTicks.class),
                    // Workflows.
                    operationsIn(WorkflowBatches.class),
                    operationsIn(RunOperations.class),
                    operationsIn(EventOperations.class),
                    operationsIn(DeadRunOperations.class),
                    operationsIn(RunQueries.class),
                    // Administration.
                    operationsIn(RestoreOperations.class),
                    operationsIn(LostOperations.class),
                    operationsIn(LostCancels.class)));

    private QueueOperations() {}

    /** The operations that are nested in a class. */
    private static List<Class<?>> operationsIn(Class<?> outer) {
        return RecordTypes.nestedIn(outer, QueueOperation.class);
    }

    /** Throws CorruptBytesException for an unknown name or malformed content. */
    static QueueOperation<?> decode(String name, Bytes content) {
        return (QueueOperation<?>) TYPES.decode(name, content);
    }

    @SuppressWarnings("unchecked") // The codec is built from the operation's declared result.
    static <R> Codec<R> resultCodecOf(QueueOperation<R> operation) {
        return (Codec<R>) RecordTypes.resultCodecOf(operation);
    }
}
