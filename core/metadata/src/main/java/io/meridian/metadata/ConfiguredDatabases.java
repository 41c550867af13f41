// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import java.util.List;
import java.util.Optional;

/**
 * The databases in a node's configuration file. A running node's {@link Catalog} starts with these.
 *
 * @param anonymous the name of the database that unauthenticated connections use; empty for none
 */
public record ConfiguredDatabases(List<Database> all, Optional<String> anonymous) {
    public ConfiguredDatabases {
        all = List.copyOf(all);
    }

    public Optional<Database> find(String name) {
        return all.stream().filter(database -> database.name().equals(name)).findFirst();
    }

    public Optional<Database> find(int id) {
        return all.stream().filter(database -> database.id() == id).findFirst();
    }

    /** Creates a catalog that has only these databases. */
    public Catalog newCatalog() {
        return new Catalog(all, anonymous);
    }
}
