// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.meridian.store.Verification;
import io.meridian.store.Verification.Finding;
import io.meridian.store.Verification.Told;
import io.meridian.store.Verification.Verdict;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;

/** What {@code admin verify} prints. */
final class VerificationPage {
    private VerificationPage() {}

    /** A line for each replica. */
    static String table(List<Verification> groups) {
        int groupWidth = "GROUP".length();
        int nodeWidth = "NODE".length();
        for (Verification group : groups) {
            groupWidth = Math.max(groupWidth, group.group().length());
            for (Finding replica : group.replicas()) {
                nodeWidth = Math.max(nodeWidth, replica.told().node().length());
            }
        }
        String line = "%-" + groupWidth + "s  %-" + nodeWidth + "s  %10s  %-32s  %s\n";
        StringBuilder page = new StringBuilder(line.formatted("GROUP", "NODE", "INDEX", "DIGEST", "VERDICT"));
        for (Verification group : groups) {
            for (Finding replica : group.replicas()) {
                Told told = replica.told();
                boolean hasDigest = told.problem().isEmpty();
                page.append(line.formatted(
                        group.group(),
                        told.node(),
                        hasDigest ? told.index() : "-",
                        hasDigest ? told.digest() : "-",
                        wordOf(replica.verdict()) + (hasDigest ? "" : ": " + told.problem())));
            }
        }
        return page.toString();
    }

    /** An array with an object for each replica. */
    static String json(List<Verification> groups) {
        StringWriter page = new StringWriter();
        try (JsonGenerator out = new JsonFactory().createGenerator(page)) {
            out.writeStartArray();
            for (Verification group : groups) {
                for (Finding replica : group.replicas()) {
                    Told told = replica.told();
                    out.writeStartObject();
                    out.writeStringField("group", group.group());
                    out.writeStringField("node", told.node());
                    out.writeStringField("verdict", wordOf(replica.verdict()));
                    if (told.problem().isEmpty()) {
                        out.writeNumberField("index", told.index());
                        out.writeStringField("digest", told.digest());
                    } else {
                        out.writeStringField("problem", told.problem());
                    }
                    out.writeEndObject();
                }
            }
            out.writeEndArray();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return page + "\n";
    }

    private static String wordOf(Verdict verdict) {
        return verdict.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
