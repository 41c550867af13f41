// SPDX-License-Identifier: Apache-2.0
package io.meridian.k8s;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The rendered output of a kustomization or a Helm release, as typed objects.
 *
 * @param name the name of the region, kustomization or release
 */
record Manifests(String name, List<HasMetadata> objects) {
    /** The kustomizations that users apply, relative to this module. */
    static final List<Path> SOURCES = List.of(
            Path.of("base"),
            Path.of("overlays", "us-east"),
            Path.of("overlays", "eu-west"),
            Path.of("overlays", "ap-south"));

    /** The overlays that together form one cluster. */
    static final List<String> REGIONS = List.of("us-east", "eu-west", "ap-south");

    /** The Helm releases that have golden files: the defaults, and one region of three. */
    static final List<String> RELEASES = List.of("chart", "chart-eu-west");

    /** Shared, because each instance inspects the model classes again. */
    private static final KubernetesSerialization SERIALIZATION = new KubernetesSerialization();

    /** Returns the names of all golden files. */
    static List<String> names() {
        return Stream.of(List.of("base"), REGIONS, RELEASES)
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the path of the golden file for a kustomization or a release. */
    static Path golden(Path source) {
        return Path.of("src", "test", "resources", "golden", source.getFileName() + ".yaml");
    }

    static Manifests read(String name) throws IOException {
        return parse(name, Files.readString(golden(Path.of(name))));
    }

    /** Parses the documents. Fails if a field has a type that Kubernetes would not accept. */
    static Manifests parse(String name, String yaml) {
        List<HasMetadata> objects = Arrays.stream(yaml.split("(?m)^---$", -1))
                .filter(document -> !document.isBlank())
                .<HasMetadata>map(SERIALIZATION::unmarshal)
                .toList();
        return new Manifests(name, objects);
    }

    <T extends HasMetadata> List<T> all(Class<T> type) {
        return objects.stream().filter(type::isInstance).map(type::cast).toList();
    }

    <T extends HasMetadata> T only(Class<T> type) {
        List<T> found = all(type);
        if (found.size() != 1) {
            throw new AssertionError(
                    name + " has " + found.size() + " objects of type " + type.getSimpleName() + ", expected one");
        }
        return found.getFirst();
    }

    StatefulSet statefulSet() {
        return only(StatefulSet.class);
    }

    PodSpec pod() {
        return statefulSet().getSpec().getTemplate().getSpec();
    }

    /** Returns the pod's only container. */
    Container node() {
        List<Container> containers = pod().getContainers();
        if (containers.size() != 1) {
            throw new AssertionError(name + " has pods with " + containers.size() + " containers, expected one");
        }
        return containers.getFirst();
    }

    /** Returns the names that the pods will have. */
    List<String> podNames() {
        StatefulSet set = statefulSet();
        return IntStream.range(0, set.getSpec().getReplicas())
                .mapToObj(ordinal -> set.getMetadata().getName() + "-" + ordinal)
                .toList();
    }

    /** Returns the pod's DNS name under the headless service; the short form if the manifests name no namespace. */
    String hostOf(String pod) {
        String namespace = statefulSet().getMetadata().getNamespace();
        String host = pod + "." + statefulSet().getSpec().getServiceName();
        return namespace == null ? host : host + "." + namespace + ".svc.cluster.local";
    }

    String nodeYaml() {
        return Objects.requireNonNull(only(ConfigMap.class).getData().get("node.yaml"));
    }
}
