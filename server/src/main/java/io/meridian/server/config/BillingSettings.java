// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.control.usage.Prices;
import io.meridian.server.config.schema.Setting;
import io.meridian.server.config.schema.SettingTable;
import io.meridian.server.config.schema.SettingType;
import io.meridian.server.config.schema.Values;
import java.math.BigDecimal;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The price list, and what happens when a database has used up its budget.
 *
 * @param prices empty if none is set; budgets then have no effect
 */
public record BillingSettings(Optional<Prices> prices, int throttledCommandsPerSecond) {
    static final SettingTable TABLE = new SettingTable();

    private static final SettingType<BigDecimal> PRICE = new SettingType<>(
            "a price with at most " + Prices.DECIMALS + " decimals, like 0.2", BillingSettings::parseDecimal, false);

    private static final SettingType<BigDecimal> FACTOR = new SettingType<>(
            "a factor with at most " + Prices.DECIMALS + " decimals, like 1.5", BillingSettings::parseDecimal, false);

    private static final SettingType<String> CODE =
            new SettingType<>("a currency code of three capital letters, like EUR", BillingSettings::parseCode, false);

    static final Setting<BigDecimal> REQUESTS = TABLE.optional(
            "billing.per-100k-requests",
            PRICE,
            "The price of 100,000 read and write commands; see [usage.md](../guides/usage.md#prices). If any price is set, "
                    + "statements show costs, budgets are enforced, and the other prices default to 0. Use the same prices on all nodes.");
    static final Setting<BigDecimal> BANDWIDTH =
            TABLE.optional("billing.per-gib-bandwidth", PRICE, "The price of 1 GiB that clients send or receive.");
    static final Setting<BigDecimal> STORAGE = TABLE.optional(
            "billing.per-gib-month",
            PRICE,
            "The price of storing 1 GiB for a calendar month, with any number of replicas.");
    static final Setting<BigDecimal> MESSAGES = TABLE.optional(
            "billing.per-100k-messages", PRICE, "The price of 100,000 messages of the queue. Retries are free.");
    static final Setting<BigDecimal> RECORDS = TABLE.optional(
            "billing.per-100k-records", PRICE, "The price of producing or consuming 100,000 records of topics.");
    static final Setting<BigDecimal> DISK = TABLE.optional(
            "billing.per-gib-month-on-disk",
            PRICE,
            "The price of keeping 1 GiB of records for a calendar month, with any number of replicas.");
    static final Setting<BigDecimal> REGION_SURVIVAL = TABLE.withDefault(
            "billing.region-survival-factor",
            FACTOR,
            "1",
            "Multiplies a database's costs on each UTC day on which it asked to survive a region at any time.");
    static final Setting<String> CURRENCY =
            TABLE.withDefault("billing.currency", CODE, "USD", "The currency of prices and budgets.");
    static final Setting<Integer> THROTTLE = TABLE.withDefault(
            "billing.throttled-commands-per-second",
            SettingType.count(1, 1_000_000),
            "10",
            "How many commands per second this node runs for a database that has used up its monthly budget.");

    static BillingSettings of(Values values) {
        Prices prices = new Prices(
                values.get(CURRENCY),
                values.find(REQUESTS).orElse(BigDecimal.ZERO),
                values.find(BANDWIDTH).orElse(BigDecimal.ZERO),
                values.find(STORAGE).orElse(BigDecimal.ZERO),
                values.find(MESSAGES).orElse(BigDecimal.ZERO),
                values.find(RECORDS).orElse(BigDecimal.ZERO),
                values.find(DISK).orElse(BigDecimal.ZERO),
                values.get(REGION_SURVIVAL));
        boolean isPriced =
                Stream.of(REQUESTS, BANDWIDTH, STORAGE, MESSAGES, RECORDS, DISK).anyMatch(values::has);
        return new BillingSettings(isPriced ? Optional.of(prices) : Optional.empty(), values.get(THROTTLE));
    }

    private static BigDecimal parseDecimal(String text) {
        if (!text.matches("[0-9]{1,12}(\\.[0-9]{1," + Prices.DECIMALS + "})?")) {
            throw new IllegalArgumentException(text);
        }
        return new BigDecimal(text);
    }

    private static String parseCode(String text) {
        if (!text.matches("[A-Z]{3}")) {
            throw new IllegalArgumentException(text);
        }
        return text;
    }
}
