// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.redis;

import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.DatabaseRecordOrBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a client has set and expects to read back, although it has no effect or has another name here. Terraform would
 * otherwise see a difference, and plan to replace the database.
 */
final class Echoed {
    static final String TLS = "tls";
    static final String MULTIZONE = "multizone";
    static final String AUTO_UPGRADE = "auto_upgrade";
    static final String PROD_PACK = "prod_pack_enabled";

    /** Present if the database was created with {@code region} instead of {@code primary_region}. */
    static final String SINGLE_REGION = "single_region";

    private static final String HOME = "primary_region";
    private static final String READ_REGIONS = "read_regions";

    private Echoed() {}

    /** A region, with the word that the client used for it. Stored as {@code word=region}. */
    record Spelling(String word, String region) {
        private static Spelling parse(String text) {
            int equals = text.indexOf('=');
            return new Spelling(text.substring(0, equals), text.substring(equals + 1));
        }

        private String text() {
            return word + "=" + region;
        }
    }

    static boolean flag(DatabaseRecordOrBuilder record, String name, boolean defaultValue) {
        return Boolean.parseBoolean(record.getEchoedOrDefault(name, Boolean.toString(defaultValue)));
    }

    static void spellHome(DatabaseRecord.Builder record, Spelling home) {
        record.putEchoed(HOME, home.text());
    }

    static void spellReadRegions(DatabaseRecord.Builder record, List<Spelling> regions) {
        record.putEchoed(READ_REGIONS, regions.stream().map(Spelling::text).collect(Collectors.joining(",")));
    }

    /** The client's word for the home region, unless the database has moved elsewhere since. */
    static String home(DatabaseRecordOrBuilder record, String home) {
        return spellings(record, HOME).stream()
                .filter(spelling -> spelling.region().equals(home))
                .map(Spelling::word)
                .findFirst()
                .orElse(home);
    }

    /** The actual read regions in the client's words. Some words may be further aliases of the home region. */
    static List<Spelling> readRegions(DatabaseRecordOrBuilder record, String home, List<String> actual) {
        boolean isHomeAsAsked = spellings(record, HOME).stream()
                .allMatch(spelling -> spelling.region().equals(home));
        List<Spelling> all = new ArrayList<>(spellings(record, READ_REGIONS));
        all.removeIf(spelling -> !actual.contains(spelling.region())
                && !(isHomeAsAsked && spelling.region().equals(home)));
        for (String region : actual) {
            if (all.stream().noneMatch(spelling -> spelling.region().equals(region))) {
                all.add(new Spelling(region, region));
            }
        }
        return all;
    }

    private static List<Spelling> spellings(DatabaseRecordOrBuilder record, String name) {
        return Stream.of(record.getEchoedOrDefault(name, "").split(",", -1))
                .filter(text -> text.contains("="))
                .map(Spelling::parse)
                .toList();
    }
}
