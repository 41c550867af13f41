// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.session;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.engine.collection.ScanOptions;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.RequestPolicy;
import io.meridian.engine.option.ScanCursor;
import io.meridian.router.common.ClientContext;
import io.meridian.router.common.ReplySink;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.RoutedLayout;
import io.meridian.router.route.Routing;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A command that several groups run one after another, each on its own keys. The session accepts no other command
 * meanwhile. Each part is atomic, but the whole is not. Confined to the event loop.
 */
public final class FanOut {
    /** The retry delay for a read that found no buffer space. */
    private static final long RETRY_MILLIS = 20;

    private final ClientContext client;
    private final Routing routing;
    private final CommandRecorder recorder;
    private final Writes writes;
    private final PipelineOrder order;
    private final Reads reads;
    private final Command command;
    private final Args args;
    private final RoutedLayout layout;
    private final ReplySink sink;
    private final List<Part> parts;
    private final List<Reply> replies = new ArrayList<>();

    private record Part(GroupRoute route, Args line) {}

    /** Throws for an invalid command. The args must not be modified afterwards. */
    public FanOut(
            SessionParts session,
            PipelineOrder order,
            Reads reads,
            Writes writes,
            Command command,
            Args args,
            ReplySink sink) {
        this.client = session.client();
        this.routing = session.routing();
        this.recorder = session.recorder();
        this.writes = writes;
        this.order = order;
        this.reads = reads;
        this.command = command;
        this.args = args;
        this.layout = routing.layout();
        this.sink = sink;
        RequestPolicy spread = command.spec().requestPolicy();
        this.parts = spread == RequestPolicy.SEQUENTIAL
                ? List.of(nextOfScan())
                : spread.coversAllKeys() ? toAll() : byKeys();
        for (Part part : parts) {
            var _ = part.route.parse(command.parser(), part.line);
        }
    }

    private List<Part> toAll() {
        return layout.routes().stream()
                .map(route -> partOfAll(route, args.bytesFrom(0)))
                .toList();
    }

    private Part partOfAll(GroupRoute route, List<Bytes> partArgs) {
        Args line = Args.of(partArgs);
        RequestPolicy.markSentToAll(line, layout.layout());
        return new Part(route, line);
    }

    private Part nextOfScan() {
        ScanCursor cursor = ScanCursor.of(
                ScanOptions.cursor(args.bytesAt(1)), layout.layout().generation());
        List<Bytes> partArgs = new ArrayList<>(args.bytesFrom(0));
        partArgs.set(1, Numbers.format(cursor.position()));
        return partOfAll(
                layout.routes().get(Math.min(cursor.part(), layout.routes().size() - 1)), partArgs);
    }

    private List<Part> byKeys() {
        Map<GroupRoute, List<Bytes>> lines = new LinkedHashMap<>();
        for (Bytes key : args.bytesFrom(1)) {
            lines.computeIfAbsent(layout.of(key), _ -> new ArrayList<>(List.of(args.bytesAt(0))))
                    .add(key);
        }
        return lines.entrySet().stream()
                .map(one -> new Part(one.getKey(), Args.of(one.getValue())))
                .toList();
    }

    public boolean isWrite() {
        return command instanceof Command.Write;
    }

    /** Starts the command; returns false if there is no buffer space for it. */
    public boolean start() {
        if (isWrite() && !writes.hasCapacity(command.spec())) {
            return false;
        }
        recorder.recordCommand(command, args, client.clientState().selected());
        order.startFanOut();
        next();
        return true;
    }

    private void next() {
        if (replies.size() == parts.size()) {
            finish();
            return;
        }
        Part part = parts.get(replies.size());
        routing.use(part.route);
        if (!(command instanceof Command.Read read)) {
            // Continue even after a failed part or a disconnect, so that all groups end up in the same state.
            writes.send(command.spec(), part.line, new PartSink());
        } else if (!order.isClosed() && !reads.accept(read, part.line, part.route, new PartSink())) {
            client.loop().schedule(this::next, RETRY_MILLIS);
        }
    }

    private final class PartSink implements ReplySink {
        @Override
        public void reply(Reply reply) {
            replies.add(reply);
            next();
        }

        @Override
        public boolean isAnswer(Reply reply) {
            return false;
        }
    }

    private void finish() {
        Reply reply = failure().orElseGet(this::merged);
        order.endFanOut();
        recorder.answered(command.spec(), reply);
        sink.reply(reply);
        client.backpressure().releaseIfAllAnswered();
    }

    /** The error of the whole command, if any part failed. */
    private Optional<Reply> failure() {
        List<Reply.Failure> failures = replies.stream()
                .filter(Reply.Failure.class::isInstance)
                .map(Reply.Failure.class::cast)
                .toList();
        if (failures.isEmpty()) {
            return Optional.empty();
        }
        Reply.Failure worst = failures.stream()
                .filter(failure -> failure.kind().mayBeApplied())
                .findFirst()
                .orElse(failures.getFirst());
        if (command instanceof Command.Read || failures.size() == replies.size()) {
            return Optional.of(worst);
        }
        return Optional.of(FailureKind.UNKNOWN.failure("applied by some groups only; "
                + parts.get(replies.indexOf(worst)).route.name() + " answered: " + worst.line()));
    }

    private Reply merged() {
        return switch (command.spec().requestPolicy()) {
            case KEYS_IN_ORDER -> inOrder();
            case KEYS_SUM, ALL_SUM ->
                Reply.Int.of(replies.stream()
                        .mapToLong(reply -> ((Reply.Int) reply).value())
                        .sum());
            case ALL_JOINED ->
                new Reply.Array(replies.stream()
                        .flatMap(reply -> itemsOf(reply).stream())
                        .toList());
            case ALL_AND ->
                new Reply.Array(IntStream.range(0, itemsOf(replies.getFirst()).size())
                        .mapToObj(this::allHaveAt)
                        .toList());
            case ALL_ANY -> anyOne();
            case SEQUENTIAL -> scanned();
            case ALL_SAME, ONE, UNSUPPORTED -> replies.getFirst();
        };
    }

    private static List<Reply> itemsOf(Reply reply) {
        return ((Reply.Array) reply).items();
    }

    private Reply inOrder() {
        Map<GroupRoute, Iterator<Reply>> left = new HashMap<>();
        for (int i = 0; i < parts.size(); i++) {
            left.put(parts.get(i).route, itemsOf(replies.get(i)).iterator());
        }
        return new Reply.Array(args.bytesFrom(1).stream()
                .map(key -> Objects.requireNonNull(left.get(layout.of(key))).next())
                .toList());
    }

    private Reply allHaveAt(int position) {
        return Reply.Int.of(
                replies.stream().allMatch(reply -> itemsOf(reply).get(position).equals(Reply.ONE)) ? 1 : 0);
    }

    private Reply anyOne() {
        List<Reply> found =
                replies.stream().filter(reply -> !(reply instanceof Reply.Nil)).toList();
        return found.isEmpty()
                ? Reply.NIL
                : found.get(client.node().environment().random().nextInt(found.size()));
    }

    private Reply scanned() {
        List<Reply> reply = itemsOf(replies.getFirst());
        long position = ScanOptions.cursor(((Reply.Bulk) reply.getFirst()).bytes());
        int part = layout.routes().indexOf(parts.getFirst().route);
        ScanCursor next =
                new ScanCursor(position == 0 ? (part + 1) % layout.routes().size() : part, position);
        return ScanOptions.reply(next.number(layout.layout().generation()), itemsOf(reply.getLast()));
    }
}
