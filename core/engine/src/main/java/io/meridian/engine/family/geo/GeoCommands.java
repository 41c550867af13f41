// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.geo;

import static io.meridian.engine.command.Family.GEO;
import static io.meridian.engine.command.Flag.CACHEABLE;
import static io.meridian.engine.command.Flag.DENYOOM;
import static io.meridian.engine.command.KeyFlag.INCOMPLETE;
import static io.meridian.engine.command.KeyFlag.OW;
import static io.meridian.engine.command.KeyFlag.RW;
import static io.meridian.engine.command.KeyFlag.UPDATE;
import static io.meridian.engine.command.KeySpec.afterKeyword;
import static io.meridian.engine.command.KeySpec.and;
import static io.meridian.engine.command.KeySpec.key;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.KeySpec;
import io.meridian.engine.family.zset.SortedSetValue;
import io.meridian.engine.family.zset.ZaddCommand;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.engine.option.ArgReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntConsumer;

/** The geo commands. */
public final class GeoCommands {
    public static final List<Command> ALL = List.of(
            GEO.write("GEOADD", -5, key(1, RW, UPDATE), "3.2.0", GeoCommands::add, DENYOOM),
            GEO.read("GEODIST", -4, key(1), "3.2.0", GeoCommands::distance, CACHEABLE),
            GEO.read(
                    "GEOHASH",
                    -2,
                    key(1),
                    "3.2.0",
                    args -> each(args, Reply.NIL, point -> Reply.Bulk.of(point.geohash())),
                    CACHEABLE),
            GEO.read("GEOPOS", -2, key(1), "3.2.0", args -> each(args, Reply.NIL_ARRAY, GeoPoint::reply), CACHEABLE),
            GEO.write("GEORADIUS", -6, maybeStored(6), "3.2.0", GeoSearch::aroundPointMaybeStored, DENYOOM)
                    .withEvent(KeyEvent.GEORADIUSSTORE),
            GEO.read("GEORADIUS_RO", -6, key(1), "3.2.10", GeoSearch::aroundPoint, CACHEABLE),
            GEO.write("GEORADIUSBYMEMBER", -5, maybeStored(5), "3.2.0", GeoSearch::aroundMemberMaybeStored, DENYOOM)
                    .withEvent(KeyEvent.GEORADIUSSTORE),
            GEO.read("GEORADIUSBYMEMBER_RO", -5, key(1), "3.2.10", GeoSearch::aroundMember, CACHEABLE),
            GEO.read("GEOSEARCH", -7, key(1), "6.2.0", GeoSearch::search, CACHEABLE),
            GEO.write(
                    "GEOSEARCHSTORE", -8, and(key(1, OW, UPDATE), key(2)), "6.2.0", GeoSearch::searchStored, DENYOOM));

    private GeoCommands() {}

    private static List<KeySpec> maybeStored(int optionsAt) {
        KeySpec.Range one = new KeySpec.Range(0, 1, 0);
        return and(
                key(1),
                and(
                        List.of(afterKeyword("STORE", optionsAt, one, OW, UPDATE, INCOMPLETE)
                                .getFirst()
                                .withFinder((args, keyAt) -> findTarget(args, optionsAt, keyAt))),
                        List.of(afterKeyword("STOREDIST", optionsAt, one, OW, UPDATE, INCOMPLETE)
                                .getFirst()
                                .withFinder((_, _) -> {}))));
    }

    /** Finds the destination key. The last STORE or STOREDIST wins. */
    private static void findTarget(Args args, int from, IntConsumer keyAt) {
        int target = 0;
        ArgReader reader = new ArgReader(args, from);
        while (reader.hasNext()) {
            if (reader.take("STORE", 1) || reader.take("STOREDIST", 1)) {
                target = reader.index();
            }
            reader.skip(1);
        }
        if (target > 0) {
            keyAt.accept(target);
        }
    }

    /** GEOADD, which is rewritten to a ZADD with each member's geohash as its score. */
    private static Mutation add(Args args) {
        ArgReader reader = new ArgReader(args, 2);
        boolean onlyNew = false;
        boolean onlyOld = false;
        while (reader.hasNext()) {
            boolean isNx = reader.take("NX");
            boolean isXx = !isNx && reader.take("XX");
            if (!isNx && !isXx && !reader.take("CH")) {
                break;
            }
            onlyNew |= isNx;
            onlyOld |= isXx;
        }
        if (reader.remaining() % 3 != 0 || (onlyNew && onlyOld)) {
            throw Errors.syntax();
        }
        List<Bytes> line = new ArrayList<>(args.count());
        for (int i = 0; i < reader.index(); i++) {
            line.add(args.bytesAt(i));
        }
        while (reader.hasNext()) {
            GeoPoint point = GeoPoint.parse(reader.next(), reader.next());
            line.add(Numbers.format(point.score()));
            line.add(reader.next());
        }
        return ZaddCommand.add(Args.of(line));
    }

    private static Query distance(Args args) {
        if (args.count() > 5) {
            throw Errors.syntax();
        }
        DistanceUnit unit = args.count() == 5 ? DistanceUnit.parse(args.bytesAt(4)) : DistanceUnit.M;
        Bytes key = args.bytesAt(1);
        Bytes from = args.bytesAt(2);
        Bytes to = args.bytesAt(3);
        return keys -> {
            Optional<SortedSetValue> set = keys.find(key, SortedSetValue.class);
            Optional<GeoPoint> start = set.flatMap(members -> find(members, from));
            Optional<GeoPoint> end = set.flatMap(members -> find(members, to));
            return start.isEmpty() || end.isEmpty()
                    ? Reply.NIL
                    : unit.reply(start.get().distance(end.get()));
        };
    }

    /** Replies with one item per member, computed from its position, or {@code none} if the member is missing. */
    private static Query each(Args args, Reply none, Function<GeoPoint, Reply> answer) {
        Bytes key = args.bytesAt(1);
        List<Bytes> members = args.bytesFrom(2);
        return keys -> {
            Optional<SortedSetValue> set = keys.find(key, SortedSetValue.class);
            List<Reply> replies = new ArrayList<>(members.size());
            for (Bytes member : members) {
                replies.add(
                        set.flatMap(geoSet -> find(geoSet, member)).map(answer).orElse(none));
            }
            return new Reply.Array(replies);
        };
    }

    static Optional<GeoPoint> find(SortedSetValue set, Bytes member) {
        double score = set.score(member);
        return Double.isNaN(score) ? Optional.empty() : Optional.of(GeoPoint.ofScore(score));
    }
}
