// SPDX-License-Identifier: Apache-2.0
package io.meridian.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.meridian.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Simulates a kubelet: provides each pod's environment variables, and its files in a local folder. */
final class Kubelet {
    static final String TOKEN = "a-token-of-a-test";
    private static final Pattern REFERENCE = Pattern.compile("\\$\\((\\w+)\\)");

    private final Manifests manifests;
    private final Path secrets;
    private final Path folder;

    /** @param secrets a folder filled by {@link #makeSecrets} */
    Kubelet(Manifests manifests, Path secrets, Path folder) {
        this.manifests = manifests;
        this.secrets = secrets;
        this.folder = folder;
    }

    /** Creates the token and a certificate for these hosts, following README.md. */
    static void makeSecrets(Path secrets, String hosts) throws IOException, InterruptedException {
        Files.writeString(Files.createDirectories(secrets.resolve("tokens")).resolve("default"), TOKEN + "\n");
        Path made = secrets.resolve("made");
        var _ = Tools.output(Tools.launcher(), "certs", "--config", "certificate.yaml", "--out", made, "--host", hosts);
        Path certificates = Files.createDirectories(secrets.resolve("certificates"));
        Files.copy(made.resolve("pod.pem"), certificates.resolve("tls.crt"));
        Files.copy(made.resolve("pod-key.pem"), certificates.resolve("tls.key"));
        Files.copy(made.resolve("authority.pem"), certificates.resolve("ca.crt"));
    }

    /** Writes the configuration where the pod's command expects it, and returns the command's arguments. */
    List<String> arguments(String pod, String nodeYaml) throws IOException {
        Path config = Files.createDirectories(folder.resolve(pod).resolve("config"));
        Files.writeString(config.resolve("node.yaml"), withLocalPaths(pod, nodeYaml));
        return manifests.node().getArgs().stream()
                .map(word -> withLocalPaths(pod, word))
                .toList();
    }

    /** Replaces the pod's mount paths in the text with local folders. */
    String withLocalPaths(String pod, String text) {
        Map<String, String> localPaths = new HashMap<>();
        for (VolumeMount mount : manifests.node().getVolumeMounts()) {
            Path secret = secrets.resolve(mount.getName());
            Path own = folder.resolve(pod).resolve(mount.getName());
            localPaths.put(mount.getMountPath(), (Files.exists(secret) ? secret : own).toString());
        }
        return Pattern.compile(String.join("|", localPaths.keySet()))
                .matcher(text)
                .replaceAll(path -> Matcher.quoteReplacement(localPaths.getOrDefault(path.group(), "")));
    }

    Map<String, String> environment(String pod) {
        Map<String, String> environment = new HashMap<>();
        for (EnvVar variable : manifests.node().getEnv()) {
            environment.put(variable.getName(), valueOf(variable, pod, environment));
        }
        return environment;
    }

    /** @param earlier the variables defined before this one; a reference to any other is left unexpanded */
    private String valueOf(EnvVar variable, String pod, Map<String, String> earlier) {
        if (variable.getValueFrom() == null) {
            return REFERENCE
                    .matcher(variable.getValue())
                    .replaceAll(name -> Matcher.quoteReplacement(earlier.getOrDefault(name.group(1), name.group())));
        }
        if (variable.getValueFrom().getSecretKeyRef() != null) {
            return "a-secret-of-a-test";
        }
        Map<String, String> fields = new HashMap<>(Map.of("metadata.name", pod));
        fields.put("metadata.namespace", manifests.statefulSet().getMetadata().getNamespace());
        manifests
                .statefulSet()
                .getSpec()
                .getTemplate()
                .getMetadata()
                .getLabels()
                .forEach((label, value) -> fields.put("metadata.labels['" + label + "']", value));
        String field = variable.getValueFrom().getFieldRef().getFieldPath();
        return Objects.requireNonNull(fields.get(field), field);
    }

    /** Runs {@code meridian config check} in place of the pod's {@code meridian server}. */
    Program.Result check(String pod) throws IOException, InterruptedException {
        List<String> arguments = arguments(pod, manifests.nodeYaml());
        assertThat(arguments).startsWith("server", "--config").hasSize(3);
        return Program.run(
                List.of(Tools.launcher().toString(), "config", "check", "--config", arguments.getLast()),
                environment(pod));
    }
}
