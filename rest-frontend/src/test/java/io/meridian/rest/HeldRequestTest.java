// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.metadata.Catalog;
import io.meridian.router.testing.CreatedDatabases;
import io.meridian.router.testing.ManualCatalogSource;
import io.meridian.router.testing.SingleNode;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Requests with the token of a database that this node has not learned of yet. */
@Timeout(60)
class HeldRequestTest {
    private static final int ID = CreatedDatabases.FIRST_ID;
    private static final String TOKEN = "authorization: Bearer " + CreatedDatabases.token(ID, 0);

    private final RestFixture rest = RestFixture.start();
    private final Catalog catalog = rest.node().router().catalog();
    private final ManualCatalogSource source = ManualCatalogSource.of(catalog);

    @AfterEach
    void stop() {
        rest.close();
    }

    private void learnOfTheDatabase() throws InterruptedException {
        CompletableFuture<Boolean> refresh = source.refreshes().take();
        rest.node().replica().open(ID);
        catalog.put(CreatedDatabases.of(ID));
        refresh.complete(true);
    }

    @Test
    void pipelineContinuesInOrderOnceTheDatabaseIsKnown() throws InterruptedException {
        try (HttpPeer http = rest.connect()) {
            http.send(HttpPeer.request("POST", "/set/k", "v".repeat(30_000), TOKEN)
                    + HttpPeer.request("GET", "/strlen/k", "", "Authorization: Bearer " + SingleNode.TOKEN)
                    + HttpPeer.request("GET", "/strlen/k", "", TOKEN));

            learnOfTheDatabase();

            assertThat(http.read().body()).isEqualTo("{\"result\":\"OK\"}");
            assertThat(http.read().body()).isEqualTo("{\"result\":0}");
            assertThat(http.read().body()).isEqualTo("{\"result\":30000}");
        }
    }

    @Test
    void wrongTokenGets401AfterTheRefresh() throws InterruptedException {
        try (HttpPeer http = rest.connect()) {
            http.send(HttpPeer.request("GET", "/get/k", "", TOKEN));
            source.refreshes().take().complete(true);

            assertThat(http.read().status()).isEqualTo(401);
        }
    }

    @Test
    void heldStreamsDelayNoOtherAndBufferLittle() throws InterruptedException {
        try (Http2Peer http = new Http2Peer(rest.server().address())) {
            int get = http.open("GET", "/ping", Http2Peer.END_HEADERS | Http2Peer.END_STREAM, TOKEN);
            int small = http.open("POST", "/set/k", Http2Peer.END_HEADERS, TOKEN);
            http.data(small, "v", true);
            int large = http.open("POST", "/set/k", Http2Peer.END_HEADERS, TOKEN);
            http.data(large, "v".repeat(20_000), true);

            assertThat(http.answer(large).status()).isEqualTo(503);
            assertThat(http.ask("GET", "/ping", "").status()).isEqualTo(200);
            learnOfTheDatabase();

            assertThat(http.answer(get).status()).isEqualTo(200);
            assertThat(http.answer(small).body()).isEqualTo("{\"result\":\"OK\"}");
        }
    }
}
