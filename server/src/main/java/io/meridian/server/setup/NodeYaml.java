// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.setup;

import io.meridian.metadata.HostPort;
import io.meridian.server.setup.ClusterSpec.Member;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;

/** A configuration file that {@code meridian init} has written, and that the operator may have edited since. */
final class NodeYaml {
    private final Path file;
    private final Map<?, ?> root;

    /** Keeps every scalar as the text that it is, as the configuration's reader does. */
    private static final class TextResolver extends Resolver {
        @Override
        protected void addImplicitResolvers() {}
    }

    private NodeYaml(Path file, Map<?, ?> root) {
        this.file = file;
        this.root = root;
    }

    static NodeYaml read(Path file) throws IOException {
        try {
            Object root = yaml().load(Files.readString(file));
            return new NodeYaml(file, root instanceof Map<?, ?> map ? nested(map) : Map.of());
        } catch (YAMLException _) {
            // Its message would quote the file, which may hold secrets.
            throw new IllegalArgumentException(file + " is not valid: run 'meridian config check' on it");
        }
    }

    /** Turns dotted keys such as {@code tls.key} into sections, and merges those of one name. */
    private static Map<Object, Object> nested(Map<?, ?> section) {
        Map<Object, Object> all = new LinkedHashMap<>();
        section.forEach((key, value) -> {
            String[] parts = String.valueOf(key).split("\\.", 2);
            Object below = parts.length == 1 ? value : Collections.singletonMap(parts[1], value);
            all.merge(
                    parts[0],
                    below instanceof Map<?, ?> map ? nested(map) : Objects.requireNonNullElse(below, ""),
                    NodeYaml::merged);
        });
        return all;
    }

    private static Object merged(Object first, Object second) {
        if (!(first instanceof Map<?, ?> one && second instanceof Map<?, ?> other)) {
            throw new YAMLException("a setting is given twice");
        }
        Map<Object, Object> all = new LinkedHashMap<>(one);
        other.forEach((key, value) -> all.merge(key, value, NodeYaml::merged));
        return all;
    }

    private static Yaml yaml() {
        DumperOptions output = new DumperOptions();
        output.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        LoaderOptions input = new LoaderOptions();
        return new Yaml(new SafeConstructor(input), new Representer(output), output, input, new TextResolver());
    }

    private Optional<Object> find(String... path) {
        Object value = root;
        for (String key : path) {
            value = value instanceof Map<?, ?> section ? section.get(key) : null;
        }
        return Optional.ofNullable(value);
    }

    private Map<Object, Object> section(String... path) {
        return find(path).orElse(null) instanceof Map<?, ?> section
                ? new LinkedHashMap<>(section)
                : new LinkedHashMap<>();
    }

    private String text(String... path) {
        return find(path)
                .map(Object::toString)
                .orElseThrow(() -> new IllegalArgumentException(file + " lacks '" + String.join(".", path) + "'"));
    }

    String cluster() {
        return text("cluster");
    }

    boolean isJoining() {
        return find("join", "address").isPresent();
    }

    boolean namesOwnKey() {
        return find("tls", "key").isPresent();
    }

    /** The node whose file this is. */
    Member member() {
        String name = text("node");
        if (isJoining()) {
            return memberAt(name, text("join", "region"), text("join", "address"));
        }
        return listed().stream()
                .filter(node -> node.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(file + " lacks its own node under 'regions'"));
    }

    /** The files in the node's folder that the configuration names, other than the node's own state. */
    List<String> namedFiles() {
        return root.entrySet().stream()
                .filter(entry -> !List.of("bootstrap", "audit").contains(String.valueOf(entry.getKey())))
                .flatMap(entry -> scalarsIn(entry.getValue()))
                .map(text -> text.replaceFirst("^\\./", ""))
                .filter(text ->
                        SetupFolder.NODE_FILE.matcher(text).matches() && Files.isRegularFile(file.resolveSibling(text)))
                .toList();
    }

    private static Stream<String> scalarsIn(Object value) {
        return value instanceof Map<?, ?> section
                ? section.values().stream().flatMap(NodeYaml::scalarsIn)
                : Stream.of(String.valueOf(value));
    }

    /** The hosts under which clients are directed to this node, except those that identify a listed node to peers. */
    List<String> advertisedHosts() {
        Member own = member();
        return Stream.concat(
                        Stream.of(shown().host()),
                        Stream.of(
                                        find("regions", own.region(), "resp", own.name()),
                                        find("regions", own.region(), "kafka", own.name()),
                                        find("kafka", "advertised-address"))
                                .flatMap(Optional::stream)
                                .map(address ->
                                        HostPort.parse(address.toString()).host()))
                .filter(host -> listed().stream().map(Member::host).noneMatch(host::equals))
                .toList();
    }

    /** The node under the name that its region gives to clients. */
    Member shown() {
        Member own = member();
        return find("management", "regions", own.region(), "rest-url")
                .map(url -> URI.create(url.toString()).getHost())
                .map(host -> new Member(own.name(), own.region(), host.replaceAll("[\\[\\]]", ""), own.offset()))
                .orElse(own);
    }

    /** Whether {@code init} would have written this for a cluster, apart from other settings. */
    boolean describes(ClusterSpec spec) {
        return cluster().equals(spec.cluster())
                && lists(spec.members())
                && find("management", "accounts", spec.account()).isPresent()
                && shown().host().equals(spec.shownFor(member().region()).host());
    }

    /** Whether those settings of the sign-in that {@code init} has options for are as it would write them. */
    boolean hasSignInOf(ClusterSpec spec) {
        return hasSignIn(spec, "secrets", "management", "sign-in");
    }

    /** The same for a file of Helm values. */
    boolean hasHelmSignInOf(ClusterSpec spec) {
        return hasSignIn(spec, Templates.HELM_SECRETS, "config", "management", "sign-in");
    }

    private boolean hasSignIn(ClusterSpec spec, String secrets, String... path) {
        Map<Object, Object> written = section(path);
        written.keySet().retainAll(SignInSpec.SETTINGS);
        return written.equals(
                spec.signIn().map(signIn -> signIn.settings(secrets)).orElse(Map.of()));
    }

    /** Whether these are the nodes under {@code regions}. */
    private boolean lists(List<Member> members) {
        return Set.copyOf(listed()).equals(Set.copyOf(members));
    }

    private List<Member> listed() {
        List<Member> listed = new ArrayList<>();
        for (Object region : section("regions").keySet()) {
            section("regions", region.toString(), "nodes")
                    .forEach((name, peer) -> listed.add(memberAt(name.toString(), region.toString(), peer.toString())));
        }
        return listed;
    }

    private static Member memberAt(String name, String region, String peer) {
        HostPort address = HostPort.parse(peer);
        return new Member(name, region, address.host(), address.port() - Member.PEER);
    }

    /** The same configuration for a node that asks to be added. */
    String forJoining(Member node) {
        Map<Object, Object> join = section("join");
        join.put("region", node.region());
        join.put("address", node.at(Member.PEER).toString());
        Map<Object, Object> kafka = section("kafka");
        // One that is there belongs to the whole region.
        kafka.putIfAbsent("advertised-address", node.at(Member.KAFKA).toString());
        Map<Object, Object> all = section();
        all.put("node", node.name());
        all.put("listen", node.listen());
        all.put("join", join);
        all.put("kafka", kafka);
        all.put("initial-cluster-state", "existing");
        all.remove("bootstrap");
        return "# Written by 'meridian join-token', from the configuration of " + text("node") + ".\n"
                + yaml().dump(all);
    }
}
