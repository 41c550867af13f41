// SPDX-License-Identifier: Apache-2.0
package io.meridian.management;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.Client;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.store.backup.FolderTarget;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/** A managed database of a test cluster, with its owner's requests for backups. */
record BackedUpDatabase(LocalCluster cluster, ManagementClient owner, JsonNode created) {
    static final String BASE = "/v2/redis/";

    static BackedUpDatabase create(LocalCluster cluster, ManagementClient owner, String label, String moreFields) {
        return new BackedUpDatabase(cluster, owner, owner.create(label, moreFields));
    }

    /** The same database, managed through another node. */
    BackedUpDatabase at(String node) {
        return new BackedUpDatabase(cluster, owner.at(cluster.consoleUrl(node)), created);
    }

    String uuid() {
        return ManagementClient.idOf(created);
    }

    String name() {
        return created.get("name").asText();
    }

    int id() {
        return Integer.parseInt(name().substring(name().lastIndexOf('-') + 1));
    }

    Client client(String node) {
        return Client.open(
                node,
                cluster.resp(node),
                3,
                "default",
                created.get("rest_token").asText());
    }

    /** Runs commands at the linearizable level, and returns their replies. */
    List<String> run(String node, String... lines) {
        try (Client client = client(node)) {
            assertThat(client.run("MERIDIAN CONSISTENCY linearizable")).isEqualTo("OK");
            return client.pipeline(List.of(lines));
        }
    }

    ManagementClient.Answer requestBackup(String name) {
        return owner.post(BASE + "create-backup/" + uuid(), "{'name':'" + name + "'}");
    }

    /** Returns the id of a new, completed backup. */
    String backUp(String name) {
        ManagementClient.Answer answer = requestBackup(name);
        assertThat(answer.ok().asText()).isEqualTo("OK");
        Await.until(
                () -> "the backup is completed: " + backups(),
                () -> backups().get(0).get("state").asText().equals("completed"));
        return answer.headers().firstValue("Meridian-Backup-Id").orElseThrow();
    }

    JsonNode backups() {
        return owner.get(BASE + "list-backup/" + uuid()).ok();
    }

    ManagementClient.Answer requestRestore(String backup, int waitSeconds) {
        return owner.post(BASE + "restore-backup/" + uuid() + "?wait=" + waitSeconds, "{'backup_id':'" + backup + "'}");
    }

    void restore(String backup) {
        var _ = requestRestore(backup, 50).ok();
        awaitRestored();
    }

    JsonNode lastRestore() {
        return owner.get(BASE + "restore-backup/" + uuid()).json();
    }

    void awaitRestored() {
        Await.until(
                () -> "the restore is completed: " + lastRestore(),
                () -> lastRestore().path("state").asText().equals("completed"));
    }

    String modifyingState() {
        return owner.get(ManagementClient.pathOf(created))
                .ok()
                .get("modifying_state")
                .asText();
    }

    /** The files of its backups in a backup target. */
    List<Path> filesIn(Path target) {
        try {
            return new FolderTarget(target)
                    .list("test/_databases/" + uuid() + "/").stream()
                            .map(target.resolve("test/_databases/" + uuid())::resolve)
                            .toList();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
