// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.metadata.Catalog;
import io.meridian.router.testing.CreatedDatabases;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Open HTTP connections of a database whose token is rotated, or that is removed. */
@Timeout(60)
class ChangedDatabaseTest {
    private static final int ID = CreatedDatabases.FIRST_ID;
    private static final String TOKEN = "Authorization: Bearer " + CreatedDatabases.token(ID, 0);

    private final RestFixture rest = RestFixture.start();
    private final Catalog catalog = rest.node().router().catalog();

    @BeforeEach
    void create() {
        rest.node().replica().open(ID);
        catalog.put(CreatedDatabases.of(ID));
    }

    @AfterEach
    void stop() {
        rest.close();
    }

    @ParameterizedTest
    @CsvSource({"/subscribe/chat,true", "/subscribe/chat,false", "/stream/s,true", "/monitor,false"})
    void eventStreamEnds(String path, boolean isRotation) {
        try (HttpPeer client = rest.connect()) {
            assertThat(client.askWithoutToken("GET", path, "", TOKEN).status()).isEqualTo(200);

            if (isRotation) {
                catalog.put(CreatedDatabases.rotated(ID));
            } else {
                catalog.remove(ID);
            }

            assertThat(client.readToEnd()).contains("event: error");
        }
    }

    @Test
    void rotatedTokenIsRefusedOnAConnectionThatAProxyShares() {
        try (HttpPeer proxy = rest.connect()) {
            assertThat(proxy.askWithoutToken("GET", "/get/k", "", TOKEN).status())
                    .isEqualTo(200);
            assertThat(proxy.ask("GET", "/get/k", "").status()).isEqualTo(200);

            catalog.put(CreatedDatabases.rotated(ID));

            String rotated = "Authorization: Bearer " + CreatedDatabases.token(ID, 1);
            assertThat(proxy.askWithoutToken("GET", "/get/k", "", rotated).status())
                    .isEqualTo(200);
            assertThat(proxy.askWithoutToken("GET", "/get/k", "", TOKEN).status())
                    .isEqualTo(401);
        }
    }
}
