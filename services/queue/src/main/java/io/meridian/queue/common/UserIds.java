// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.common;

import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Maps databases to the {@code UserID} of their tokens and webhook URLs, and back. Thread-safe.
 *
 * <p>A created database has its UUID, and not its name, which its endpoint makes public. Nobody can then reach it
 * through the webhook route without having seen one of its webhook URLs.
 */
public final class UserIds {
    private final Catalog catalog;
    private final Map<String, String> idsByName;
    private final Map<String, String> namesById = new HashMap<>();
    private final Function<String, Optional<Integer>> databaseOfUuid;

    /** @param idsByName the id of each configured database */
    public UserIds(Catalog catalog, Map<String, String> idsByName, Function<String, Optional<Integer>> databaseOfUuid) {
        this.catalog = catalog;
        this.idsByName = Map.copyOf(idsByName);
        this.databaseOfUuid = databaseOfUuid;
        idsByName.forEach((name, id) -> namesById.put(id, name));
    }

    public String of(Database database) {
        return database.isCreated()
                ? database.record().orElseThrow().getUuid()
                : idsByName.getOrDefault(database.name(), database.name());
    }

    public Optional<Database> find(String userId) {
        return databaseOfUuid
                .apply(userId)
                .flatMap(id -> catalog.find(id))
                .or(() -> catalog.find(namesById.getOrDefault(userId, userId)))
                .filter(database -> of(database).equals(userId));
    }
}
