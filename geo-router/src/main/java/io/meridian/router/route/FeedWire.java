// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.route;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.database.UsageByDay.Amounts;
import io.meridian.engine.notify.Effects;
import io.meridian.engine.notify.Effects.Change;
import io.meridian.engine.notify.Effects.Effect;
import io.meridian.engine.notify.Effects.Message;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.proto.ChangeRecord;
import io.meridian.proto.EffectRecord;
import io.meridian.proto.MessageRecord;
import io.meridian.proto.Ownerships;
import io.meridian.proto.Used;
import java.util.Map;
import java.util.stream.Collectors;

/** Converts between engine values and replica feed messages. Throws CorruptBytesException for unknown content. */
public final class FeedWire {
    private FeedWire() {}

    /** Shares the array, which must not be modified afterwards. */
    public static ByteString wrapped(Bytes bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.array(), bytes.offset(), bytes.length());
    }

    public static Bytes bytes(ByteString sent) {
        return Bytes.of(sent.toByteArray());
    }

    public static EffectRecord record(Effect effect) {
        EffectRecord.Builder record = EffectRecord.newBuilder().setDatabase(effect.database());
        switch (effect) {
            case Message message ->
                record.setMessage(MessageRecord.newBuilder()
                        .setIsForShard(message.kind() == Effects.Kind.SHARD)
                        .setChannel(wrapped(message.channel()))
                        .setContent(wrapped(message.content())));
            case Change change ->
                record.setChange(ChangeRecord.newBuilder()
                        .setNumber(change.number())
                        .setExtent(change.scope().name())
                        .setEvent(change.event().name())
                        .setKey(wrapped(change.key()))
                        .setOrigin(change.by().origin())
                        .setSequence(change.by().sequence())
                        .setPlace(change.by().position()));
        }
        return record.build();
    }

    static Effect effect(EffectRecord record) {
        if (record.hasMessage()) {
            MessageRecord message = record.getMessage();
            return new Message(
                    record.getDatabase(),
                    message.getIsForShard() ? Effects.Kind.SHARD : Effects.Kind.CHANNEL,
                    bytes(message.getChannel()),
                    bytes(message.getContent()));
        }
        ChangeRecord change = record.getChange();
        return new Change(
                record.getDatabase(),
                change.getNumber(),
                constant(Effects.Scope.class, change.getExtent()),
                bytes(change.getKey()),
                constant(KeyEvent.class, change.getEvent()),
                new Effects.Writer(change.getOrigin(), change.getSequence(), change.getPlace()));
    }

    private static <E extends Enum<E>> E constant(Class<E> type, String name) {
        try {
            return Enum.valueOf(type, name);
        } catch (IllegalArgumentException _) {
            throw new CorruptBytesException("unknown " + type.getSimpleName() + " constant '" + name + "'");
        }
    }

    public static Ownerships record(Map<Integer, KeyOwnership> ownerships) {
        Ownerships.Builder record = Ownerships.newBuilder();
        ownerships.forEach((database, ownership) -> record.putEncoded(database, wrapped(ownership.encoded())));
        return record.build();
    }

    static Map<Integer, KeyOwnership> ownerships(Ownerships record) {
        return record.getEncodedMap().entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(
                        Map.Entry::getKey, entry -> KeyOwnership.decoded(bytes(entry.getValue()))));
    }

    public static Used record(Amounts amounts) {
        return Used.newBuilder()
                .setReads(amounts.reads())
                .setWrites(amounts.writes())
                .setOthers(amounts.others())
                .setReceivedBytes(amounts.receivedBytes())
                .setSentBytes(amounts.sentBytes())
                .setScripts(amounts.scripts())
                .setConsumedRecords(amounts.consumedRecords())
                .build();
    }

    public static Amounts amounts(Used used) {
        return new Amounts(
                used.getReads(),
                used.getWrites(),
                used.getOthers(),
                used.getReceivedBytes(),
                used.getSentBytes(),
                used.getScripts(),
                used.getConsumedRecords());
    }
}
