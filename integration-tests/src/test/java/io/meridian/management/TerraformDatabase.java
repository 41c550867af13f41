// SPDX-License-Identifier: Apache-2.0
package io.meridian.management;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.function.Predicate;

/** A database as Upstash's Terraform provider decodes it: a value of another type fails the run. */
record TerraformDatabase(String password, String settings) {
    private static final String STRINGS = "database_id database_name region primary_region endpoint state "
            + "modifying_state type customer_id password rest_token read_only_rest_token database_type user_email "
            + "db_acl_enabled db_acl_default_user_status prometheus_enabled";
    private static final String INTEGERS = "port creation_time budget replicas db_max_clients db_max_request_size "
            + "db_max_entry_size db_disk_threshold db_memory_threshold db_max_commands_per_second db_request_limit "
            + "db_daily_bandwidth_limit db_conn_idle_timeout db_lua_timeout db_lua_credits_per_min db_store_max_idle";
    private static final String BOOLEANS =
            "tls eviction auto_upgrade consistent prod_pack_enabled daily_backup_enabled multizone";
    private static final String LISTS = "read_regions primary_members all_members allowed_ip_ranges";

    static TerraformDatabase decode(JsonNode json) {
        require(json, STRINGS, JsonNode::isTextual);
        require(json, INTEGERS, value -> value.isIntegralNumber() && value.canConvertToLong());
        require(json, BOOLEANS, JsonNode::isBoolean);
        require(json, LISTS, value -> value.isArray() && value.valueStream().allMatch(JsonNode::isTextual));
        return new TerraformDatabase(
                json.get("password").asText(),
                "%s %s %s %s tls=%s multizone=%s eviction=%s auto_upgrade=%s prod_pack=%s budget=%s %s"
                        .formatted(
                                json.get("database_name").asText(),
                                json.get("region").asText(),
                                json.get("primary_region").asText(),
                                texts(json.get("read_regions")),
                                json.get("tls"),
                                json.get("multizone"),
                                json.get("eviction"),
                                json.get("auto_upgrade"),
                                json.get("prod_pack_enabled"),
                                json.get("budget"),
                                texts(json.get("allowed_ip_ranges"))));
    }

    private static void require(JsonNode json, String fields, Predicate<JsonNode> hasType) {
        for (String field : fields.split(" ", -1)) {
            assertThat(hasType.test(json.path(field)))
                    .as("%s is %s", field, json.get(field))
                    .isTrue();
        }
    }

    private static List<String> texts(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }
}
