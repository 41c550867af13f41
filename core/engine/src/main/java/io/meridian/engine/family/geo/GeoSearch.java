// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.geo;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.family.zset.SortedSetCommands;
import io.meridian.engine.family.zset.SortedSetValue;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.option.ArgReader;
import io.meridian.engine.option.LateOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * GEOSEARCH and the GEORADIUS variants: finds the members in an area, and returns or stores them (geo.c,
 * georadiusGeneric).
 */
final class GeoSearch {
    private static final Reply.Failure NO_MEMBER = new Reply.Failure("ERR could not decode requested zset member");
    private static final Reply.Failure NO_RADIUS = new Reply.Failure("ERR need numeric radius");
    private static final Reply.Failure NEGATIVE_RADIUS = new Reply.Failure("ERR radius cannot be negative");
    private static final Reply.Failure NO_WIDTH = new Reply.Failure("ERR need numeric width");
    private static final Reply.Failure NO_HEIGHT = new Reply.Failure("ERR need numeric height");
    private static final Reply.Failure NEGATIVE_SIDE = new Reply.Failure("ERR height or width cannot be negative");
    private static final Reply.Failure NO_COUNT = new Reply.Failure("ERR COUNT must be > 0");
    private static final Reply.Failure ANY_WITHOUT_COUNT =
            new Reply.Failure("ERR the ANY argument requires COUNT argument");
    private static final String INCOMPATIBLE_WITH_STORE =
            " is not compatible with WITHDIST, WITHHASH and WITHCOORD options";

    /** The command forms, by the arguments before the options. */
    private enum Form {
        /** GEORADIUS: coordinates and a radius. */
        RADIUS,
        /** GEORADIUSBYMEMBER: a member and a radius. */
        MEMBER,
        /** GEOSEARCH: options only. */
        SEARCH,
        /** GEOSEARCHSTORE: a destination key before the source key, then options. */
        SEARCH_STORE
    }

    private final Form form;
    private final Bytes key;
    private @Nullable Bytes target;
    private boolean storesDistances;
    // The members whose positions the command looks up; the last one is the centre.
    private final List<Bytes> members = new ArrayList<>();
    private @Nullable GeoPoint point;
    private boolean isBox;
    private double halfWidth = -1;
    private double halfHeight;
    private DistanceUnit unit = DistanceUnit.M;
    private boolean withDistance;
    private boolean withHash;
    private boolean withCoordinates;
    private GeoMatches.Order order = GeoMatches.Order.NONE;
    private long count;
    private boolean isAny;
    // Redis checks the key first, then members and arguments in order, so parse errors are deferred. The fields above
    // are complete once both of these are checked. The radius is separate because GEORADIUSBYMEMBER accepts any radius
    // if the key is missing.
    private final LateOptions<GeoSearch> lateRadius;
    private final LateOptions<GeoSearch> lateOptions;

    private GeoSearch(Args args, Form form, boolean mayStore) {
        this.form = form;
        this.key = args.bytesAt(form == Form.SEARCH_STORE ? 2 : 1);
        if (form == Form.SEARCH_STORE) {
            target = args.bytesAt(1);
        }
        if (form == Form.MEMBER) {
            members.add(args.bytesAt(2));
        }
        this.lateRadius = LateOptions.of(() -> form == Form.MEMBER ? radius(new ArgReader(args, 3)) : this);
        this.lateOptions = LateOptions.of(() -> options(args, mayStore));
    }

    static Query aroundPoint(Args args) {
        return new GeoSearch(args, Form.RADIUS, false)::reply;
    }

    static Query aroundMember(Args args) {
        return new GeoSearch(args, Form.MEMBER, false)::reply;
    }

    static Query search(Args args) {
        return new GeoSearch(args, Form.SEARCH, false)::reply;
    }

    static Mutation aroundPointMaybeStored(Args args) {
        return new GeoSearch(args, Form.RADIUS, true).mutation();
    }

    static Mutation aroundMemberMaybeStored(Args args) {
        return new GeoSearch(args, Form.MEMBER, true).mutation();
    }

    static Mutation searchStored(Args args) {
        return new GeoSearch(args, Form.SEARCH_STORE, true).mutation();
    }

    private GeoSearch options(Args args, boolean mayStore) {
        ArgReader reader = new ArgReader(
                args,
                switch (form) {
                    case RADIUS, SEARCH -> 2;
                    case SEARCH_STORE -> 3;
                    case MEMBER -> 5;
                });
        if (form == Form.RADIUS) {
            point = GeoPoint.parse(reader.next(), reader.next());
            var _ = radius(reader);
        }
        while (reader.hasNext()) {
            option(reader, mayStore);
        }
        check(args);
        return this;
    }

    private void option(ArgReader reader, boolean mayStore) {
        if (reader.take("WITHDIST")) {
            withDistance = true;
        } else if (reader.take("WITHHASH")) {
            withHash = true;
        } else if (reader.take("WITHCOORD")) {
            withCoordinates = true;
        } else if (reader.take("ANY")) {
            isAny = true;
        } else if (reader.take("ASC")) {
            order = GeoMatches.Order.NEAREST_FIRST;
        } else if (reader.take("DESC")) {
            order = GeoMatches.Order.FARTHEST_FIRST;
        } else if (reader.take("COUNT", 1)) {
            count = reader.nextLong();
            if (count <= 0) {
                throw new CommandException(NO_COUNT);
            }
        } else if (form == Form.RADIUS || form == Form.MEMBER) {
            storeOption(reader, mayStore);
        } else if (form == Form.SEARCH_STORE && reader.take("STOREDIST")) {
            storesDistances = true;
        } else {
            areaOption(reader);
        }
    }

    private void storeOption(ArgReader reader, boolean mayStore) {
        boolean isDistance = mayStore && reader.take("STOREDIST", 1);
        if (!isDistance && !(mayStore && reader.take("STORE", 1))) {
            throw Errors.syntax();
        }
        storesDistances = isDistance;
        target = reader.next();
    }

    private void areaOption(ArgReader reader) {
        if (point == null && reader.take("FROMMEMBER", 1)) {
            members.add(reader.next());
        } else if (members.isEmpty() && reader.take("FROMLONLAT", 2)) {
            point = GeoPoint.parse(reader.next(), reader.next());
        } else if (!isBox && reader.take("BYRADIUS", 2)) {
            var _ = radius(reader);
        } else if ((isBox || halfWidth < 0) && reader.take("BYBOX", 3)) {
            box(reader);
        } else {
            throw Errors.syntax();
        }
    }

    private GeoSearch radius(ArgReader reader) {
        double radius = number(reader, NO_RADIUS);
        if (radius < 0) {
            throw new CommandException(NEGATIVE_RADIUS);
        }
        unit = DistanceUnit.parse(reader.next());
        halfWidth = radius;
        halfHeight = radius;
        return this;
    }

    private void box(ArgReader reader) {
        double width = number(reader, NO_WIDTH);
        double height = number(reader, NO_HEIGHT);
        if (width < 0 || height < 0) {
            throw new CommandException(NEGATIVE_SIDE);
        }
        unit = DistanceUnit.parse(reader.next());
        halfWidth = width / 2;
        halfHeight = height / 2;
        isBox = true;
    }

    private static double number(ArgReader reader, Reply.Failure otherwise) {
        return Numbers.asDouble(reader.next()).orElseThrow(() -> new CommandException(otherwise));
    }

    private void check(Args args) {
        if (target != null && (withDistance || withHash || withCoordinates)) {
            throw new CommandException(
                    "ERR " + (form == Form.SEARCH_STORE ? "GEOSEARCHSTORE" : "STORE option in GEORADIUS")
                            + INCOMPATIBLE_WITH_STORE);
        }
        if (point == null && members.isEmpty()) {
            throw missing("FROMMEMBER or FROMLONLAT", args);
        }
        if (halfWidth < 0 && form != Form.MEMBER) {
            throw missing("BYRADIUS and BYBOX", args);
        }
        if (isAny && count == 0) {
            throw new CommandException(ANY_WITHOUT_COUNT);
        }
    }

    private static CommandException missing(String options, Args args) {
        return new CommandException(new Reply.Failure(
                Errors.quoting("ERR exactly one of " + options + " can be specified for ", args.bytesAt(0), "")));
    }

    /** The members in the area; none if the key is missing. */
    private GeoMatches run(KeyspaceView keys, GeoMatches.SizeCheck sizeCheck) {
        Optional<SortedSetValue> set = keys.find(key, SortedSetValue.class);
        GeoPoint center = point;
        if (set.isPresent()) {
            for (Bytes member : members) {
                center = GeoCommands.find(set.get(), member).orElseThrow(() -> new CommandException(NO_MEMBER));
            }
            var _ = lateRadius.checked();
        }
        var _ = lateOptions.checked();
        GeoMatches matches = new GeoMatches(keys, order, count, isAny, sizeCheck);
        if (set.isPresent() && center != null) {
            matches.search(set.get(), new GeoArea(center, isBox, halfWidth, halfHeight, unit));
        }
        return matches;
    }

    private Reply reply(KeyspaceView keys) {
        int parts = 1 + (withDistance ? 1 : 0) + (withHash ? 1 : 0) + (withCoordinates ? 1 : 0);
        int items = (parts == 1 ? 1 : 1 + parts) + (withCoordinates ? 2 : 0);
        GeoMatches matches = run(keys, size -> {
            Reply.checkItems((long) size * items);
        });
        List<GeoMatches.Match> found = matches.list();
        keys.expectMemory((long) found.size() * items * Reply.ITEM_BYTES);
        return new Reply.Array(found.stream()
                .map(match -> parts == 1 ? new Reply.Bulk(match.member()) : described(match))
                .toList());
    }

    private Reply described(GeoMatches.Match match) {
        List<Reply> parts = new ArrayList<>(4);
        parts.add(new Reply.Bulk(match.member()));
        if (withDistance) {
            parts.add(unit.reply(match.distance()));
        }
        if (withHash) {
            parts.add(Reply.Int.of((long) match.score()));
        }
        if (withCoordinates) {
            parts.add(GeoPoint.ofScore(match.score()).reply());
        }
        return new Reply.Array(parts);
    }

    private Mutation mutation() {
        Bytes into = target;
        return into == null ? (keys, _) -> reply(keys) : (keys, at) -> store(keys, into, at.seed());
    }

    private Reply store(Keyspace keys, Bytes into, long seed) {
        // A member's overhead in a sorted set.
        int memberBytes = 64;
        long members =
                keys.find(key, SortedSetValue.class).map(SortedSetValue::size).orElse(0);
        List<GeoMatches.Match> found = keys.prepare(
                members,
                () -> run(keys, size -> keys.checkAvailable((long) size * memberBytes))
                        .list());
        keys.checkAvailable(found.stream()
                .mapToLong(match -> memberBytes + match.member().length())
                .sum());
        SortedSetValue result = new SortedSetValue(seed);
        result.expect(found.size());
        for (GeoMatches.Match match : found) {
            var _ = result.put(match.member(), storesDistances ? match.distance() / unit.meters() : match.score());
        }
        return SortedSetCommands.stored(keys, into, result);
    }
}
