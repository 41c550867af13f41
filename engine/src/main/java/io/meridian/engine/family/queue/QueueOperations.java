// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.queue;

import io.meridian.engine.Bytes;
import io.meridian.engine.NewerVersionException;
import io.meridian.engine.codec.Codec;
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
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The operations that this version knows. The log names each by its simple class name, which must never change. */
public final class QueueOperations {
    /** The features that build on messages. */
    public static final List<QueueExtension> EXTENSIONS = List.of(new ScheduleEvents(), new Workflows());

    static final List<Class<?>> ALL = Stream.<List<Class<?>>>of(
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
                    operationsIn(LostCancels.class))
            .flatMap(List::stream)
            .toList();

    private static final Map<String, Class<?>> BY_NAME =
            ALL.stream().collect(Collectors.toUnmodifiableMap(Class::getSimpleName, type -> type));

    private static final ClassValue<Codec<Object>> RESULTS = new ClassValue<>() {
        @Override
        protected Codec<Object> computeValue(Class<?> operation) {
            return Codec.ofType(resultTypeOf(operation));
        }
    };

    private QueueOperations() {}

    /** The operations that are nested in a class. */
    private static List<Class<?>> operationsIn(Class<?> outer) {
        return Arrays.stream(outer.getDeclaredClasses())
                .filter(QueueOperation.class::isAssignableFrom)
                .toList();
    }

    static Type resultTypeOf(Class<?> operation) {
        return ((ParameterizedType) operation.getGenericInterfaces()[0]).getActualTypeArguments()[0];
    }

    static Bytes encode(QueueOperation<?> operation) {
        return Codec.ofType(operation.getClass()).encode(operation);
    }

    /** Throws CorruptBytesException for an unknown name or malformed content. */
    static QueueOperation<?> decode(String name, Bytes content) {
        Class<?> type = BY_NAME.get(name);
        if (type == null) {
            throw NewerVersionException.unknown("the queue operation " + name);
        }
        return (QueueOperation<?>) Codec.ofType(type).decode(content);
    }

    @SuppressWarnings("unchecked") // The codec is built from the operation's declared result.
    static <R> Codec<R> resultCodecOf(QueueOperation<R> operation) {
        return (Codec<R>) RESULTS.get(operation.getClass());
    }
}
