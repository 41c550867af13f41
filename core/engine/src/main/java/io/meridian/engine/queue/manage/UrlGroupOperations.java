// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.manage;

import io.meridian.engine.command.Replay;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.QueueTables;
import io.meridian.engine.queue.inspect.NamePage;
import io.meridian.engine.queue.model.Header;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.model.UrlGroup;
import io.meridian.engine.queue.model.UrlGroup.Endpoint;
import io.meridian.engine.queue.schedule.Schedules;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The operations on URL groups. Those that change a group return how many endpoints it has afterwards. */
public final class UrlGroupOperations {
    private UrlGroupOperations() {}

    /**
     * Adds endpoints to a group, which is created if it is missing. An endpoint replaces any that have its name or its
     * URL.
     */
    @Replay.As(Replay.REPLAYED)
    public record AddEndpoints(String name, List<Endpoint> endpoints) implements QueueOperation.Write<Integer> {
        @Override
        public Integer run(QueueState queue) {
            queue.requireMemory();
            QueueError.requireQuota(
                    "maxEndpointsPerUrlGroup", endpoints.size(), queue.limits().endpoints());
            UrlGroup group = find(queue, name).orElseGet(() -> {
                long count =
                        queue.tables().rows(QueueTables.URL_GROUPS, Key.ROOT).count();
                QueueError.requireQuota(
                        "maxUrlGroups", count + 1, queue.limits().urlGroups());
                return new UrlGroup(name, queue.nowMillis(), 0, List.of(), List.of());
            });
            List<Endpoint> all = new ArrayList<>(group.endpoints());
            for (Endpoint added : endpoints) {
                all.removeIf(old -> matches(added, old));
                all.add(added);
            }
            QueueError.requireQuota(
                    "maxEndpointsPerUrlGroup", all.size(), queue.limits().endpoints());
            return save(queue, group, all, group.defaults());
        }
    }

    /** Removes the endpoints that have one of these names or URLs. Removing the last endpoint deletes the group. */
    @Replay.As(Replay.REPLAYED)
    public record RemoveEndpoints(String name, List<Endpoint> endpoints) implements QueueOperation.Removal<Integer> {
        @Override
        public Integer run(QueueState queue) {
            UrlGroup group = queue.publisher().groupOf(name);
            List<Endpoint> kept = group.endpoints().stream()
                    .filter(old -> endpoints.stream().noneMatch(removed -> matches(removed, old)))
                    .toList();
            return save(queue, group, kept, group.defaults());
        }
    }

    /** Replaces the default options of a group. */
    @Replay.As(Replay.REPLAYED)
    public record SetUrlGroupDefaults(String name, List<Header> defaults) implements QueueOperation.Write<Integer> {
        @Override
        public Integer run(QueueState queue) {
            queue.requireMemory();
            UrlGroup group = queue.publisher().groupOf(name);
            return save(queue, group, group.endpoints(), defaults);
        }
    }

    /** Reads a group. */
    public record ReadUrlGroup(String name) implements QueueOperation.Read<UrlGroup> {
        @Override
        public UrlGroup run(QueueState queue) {
            return queue.publisher().groupOf(name);
        }
    }

    /** See {@link NamePage}. */
    public record UrlGroupPage(List<UrlGroup> groups, String next) {}

    /** Reads the groups whose names sort after the given one. */
    public record ListUrlGroups(String after) implements QueueOperation.Read<UrlGroupPage> {
        @Override
        public UrlGroupPage run(QueueState queue) {
            Tables tables = queue.tables();
            NamePage<UrlGroup> page = NamePage.of(
                    tables.ascending(QueueTables.URL_GROUPS, Key.of(after).next(), Key.ROOT.end())
                            .map(Tables.Row::value),
                    UrlGroup::name,
                    group -> tables.sizeOf(QueueTables.URL_GROUPS, Key.of(group.name())));
            return new UrlGroupPage(page.items(), page.next());
        }
    }

    /** Removes a group that no schedule publishes to; returns whether it existed. Its messages are still delivered. */
    @Replay.As(Replay.REPLAYED)
    public record DeleteUrlGroup(String name) implements QueueOperation.Removal<Boolean> {
        @Override
        public Boolean run(QueueState queue) {
            boolean existed = queue.tables().remove(QueueTables.URL_GROUPS, Key.of(name));
            Optional<String> schedule = new Schedules(queue).anyOfGroup(name);
            if (existed && schedule.isPresent()) {
                throw QueueError.PRECONDITION.because(
                        "the schedule " + schedule.get() + " publishes to the URL group " + name + "; delete it first");
            }
            return existed;
        }
    }

    private static boolean matches(Endpoint given, Endpoint stored) {
        return given.url().equals(stored.url())
                || (!given.name().isEmpty() && given.name().equals(stored.name()));
    }

    private static Optional<UrlGroup> find(QueueState queue, String name) {
        return queue.tables().find(QueueTables.URL_GROUPS, Key.of(name));
    }

    private static int save(QueueState queue, UrlGroup group, List<Endpoint> endpoints, List<Header> defaults) {
        Key key = Key.of(group.name());
        if (endpoints.isEmpty()) {
            queue.tables().remove(QueueTables.URL_GROUPS, key);
        } else {
            queue.tables()
                    .put(
                            QueueTables.URL_GROUPS,
                            key,
                            new UrlGroup(group.name(), group.createdMillis(), queue.nowMillis(), endpoints, defaults));
        }
        return endpoints.size();
    }
}
