// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.server.config.schema.Setting;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Generates docs/reference/settings.md from the table of settings. */
final class ConfigurationPage {
    static final String EXAMPLE = """
        cluster: shop
        node: us-east-1
        data: /var/lib/meridian
        tls: {folder: certs}
        regions:
          us-east: {nodes: {us-east-1: "10.0.0.1:7400", us-east-2: "10.0.0.2:7400", us-east-3: "10.0.0.3:7400"}}
          eu-west: {nodes: {eu-west-1: "10.1.0.1:7400", eu-west-2: "10.1.0.2:7400", eu-west-3: "10.1.0.3:7400"}}
          ap-south: {nodes: {ap-south-1: "10.2.0.1:7400", ap-south-2: "10.2.0.2:7400", ap-south-3: "10.2.0.3:7400"}}
        databases:
          default:
            id: 0
            home: us-east
            consistency: {resp: region, rest: region}
            users:
              default: {token: "change-me-too"}
              reader: {token: "and-me", read-only: true, consistency: linearizable}
        limits:
          request-bytes: 10MiB
        logging:
          format: json
        """;

    private static final String START = """
        # Configuration

        <!-- Generated from the table of settings in the server's `Settings`; edit that, then run
             `mvn -pl server -am test -Dtest='ConfigurationPage*' -Dsurefire.failIfNoSpecifiedTests=false -Ddocs.update` -->

        A node reads one YAML file, `bin/meridian server --config FILE`; `bin/meridian config check --config FILE` validates it without starting a node. Validation is strict: an unknown or invalid setting is reported with its
        file, line, column and the expected form, and so is any YAML beyond mappings, lists and plain values (aliases, tags,
        duplicate keys, several documents). Values that are separated by commas may also be given as a YAML list. With an invalid file the node does not start, and exits with 78.

        All nodes of a cluster share one file, except for `node` and possibly `data` and `listen`, which are easiest
        to set through the environment.

        ```yaml
        """;

    private static final String UNITS = """
        ```

        ## How to write values

        | | |
        |---|---|
        | keys | Nested, or dotted as in the tables below: `limits.maxmemory: 4GiB`. The two forms can be mixed |
        | sizes | `512MiB`, `1.5GiB`, `1Gi`, `256mb`, in either case; no unit means bytes. As in `redis.conf`, `k`, `m`, `g` and `t` alone are powers of 1000; all other units are powers of 1024 |
        | durations | A number with `ms`, `s`, `m`, `h` or `d`: `500ms`, `1.5h` |
        | booleans, choices | In either case: `FALSE`, `INFO`. `yes`, `no`, `on` and `off` are booleans too |
        | names | Lower-case letters, digits and hyphens, at most 63, with a letter or digit at both ends. User names may also have underscores: `default_ro` |
        | paths | `~/` is the home directory. If the path already exists under a folder literally named `~`, as version 0.1.0 created it, the node keeps using that and warns |

        ## Secrets

        Variables are **not** expanded: `token: ${TOKEN}` makes those eight characters the password. To keep a secret out of the file:

        | secret | from a variable | from a file |
        |---|---|---|
        | token of a user or operator | `token-env: APP_TOKEN` | `token-file` |
        | `peer-secret` | `MERIDIAN_PEER_SECRET` | `peer-secret-file` |
        | `backup.s3.secret-key` | `MERIDIAN_BACKUP_S3_SECRET_KEY` | an AWS profile |

        ## Warnings

        `config check` prints warnings and the node logs them at each start; they do not stop it. Besides ports that are open without
        a secret or TLS, they report placeholders such as `${NAME}`, curly quotes, invisible characters in a secret, a URL in
        `backup.s3.bucket`, a `backup.folder` that does not exist, and `0.0.0.0` or `[::]` as the address of a node.

        ## All settings

        A part in angle brackets stands for a name of your choice; *required* then applies to each such section.
        An alias is an earlier name that still works, also as an environment variable. Giving both names is an error.
        Release f06eacd9 knows only the alias, so keep using it while you may roll back to that release.
        """;

    /** The heading of the settings that are in no section of the file. It sorts before those sections. */
    private static final String TOP_LEVEL = "Top level";

    private static final Map<String, String> INTRODUCTIONS = Map.of("databases", """
        These define configured databases, and take effect when a node restarts. They do not apply to a
        [created database](../guides/databases.md), which you change with `bin/meridian database update`.

        """);

    private static final String TABLE = """
        | setting | expects | default | description |
        |---|---|---|---|
        """;

    private static final String ENVIRONMENT = """

        ## The environment

        A variable overrides the file. Its name is `MERIDIAN_` and the setting's name in capitals with `_` for each
        dot and hyphen: `MERIDIAN_LISTEN_RESP=127.0.0.1:7000`. Settings with a part in angle brackets have none. An unknown
        `MERIDIAN_` variable is refused, except one that a `token-env` names, and these, which are not settings:

        | variable | description |
        |---|---|
        """;

    private static final String LINKS = """

        Kubernetes and Docker set variables such as `MERIDIAN_SERVICE_HOST` and `MERIDIAN_PORT_6379_TCP` for a service whose
        name starts with `meridian`; these are ignored. So is a name that ends in `_PORT` if
        its value is an address such as `tcp://10.96.0.1:6379`.
        """;

    private ConfigurationPage() {}

    static String markdown() {
        Map<String, List<Setting<?>>> sections = Settings.ALL.stream()
                .collect(Collectors.groupingBy(ConfigurationPage::sectionOf, TreeMap::new, Collectors.toList()));
        String settings = sections.entrySet().stream()
                .map(section -> section(section.getKey(), section.getValue()))
                .collect(Collectors.joining());
        String others = Environment.OTHERS.entrySet().stream()
                .map(other -> "| `" + other.getKey() + "` | " + other.getValue() + " |\n")
                .collect(Collectors.joining());
        return START + EXAMPLE + UNITS + settings + ENVIRONMENT + others + LINKS;
    }

    private static String sectionOf(Setting<?> setting) {
        int dot = setting.name().indexOf('.');
        return dot < 0 ? TOP_LEVEL : setting.name().substring(0, dot);
    }

    private static String section(String name, List<Setting<?>> settings) {
        return "\n### " + name + "\n\n" + INTRODUCTIONS.getOrDefault(name, "") + TABLE
                + settings.stream().map(ConfigurationPage::row).collect(Collectors.joining());
    }

    private static String row(Setting<?> setting) {
        String fallback =
                setting.defaultValue().map(text -> "`" + text + "`").orElse(setting.isRequired() ? "*required*" : "");
        return "| `" + setting.name() + "` | " + setting.type().expected().replace("<", "&lt;") + " | " + fallback
                + " | " + setting.doc().replace("|", "\\|")
                + setting.alias().map(alias -> " Alias: `" + alias + "`.").orElse("") + " |\n";
    }
}
