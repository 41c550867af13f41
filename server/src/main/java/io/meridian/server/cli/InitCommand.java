// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.cli;

import io.meridian.server.config.ConfigException;
import io.meridian.server.config.ConfigLoader;
import io.meridian.server.node.ExitCode;
import io.meridian.server.node.StartException;
import io.meridian.server.setup.ClusterSpec;
import io.meridian.server.setup.ClusterSpec.Member;
import io.meridian.server.setup.SetupFolder;
import io.meridian.server.setup.SetupFolder.Platform;
import io.meridian.server.setup.SignInSpec;
import io.meridian.store.files.FileErrors;
import io.meridian.time.NodeClock;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code meridian init}. */
@Command(
        name = "init",
        description = "Writes the configuration, secrets and certificates for each node of a new cluster.",
        mixinStandardHelpOptions = true,
        footer = {"", "Without --region it asks. It overwrites no file, so it can be repeated."})
public final class InitCommand implements Callable<Integer> {
    private static final String CLIENT_ID = "meridian";
    private static final int SECRET_BYTES_MAX = 1 << 20;

    @Spec
    private CommandSpec spec = CommandSpec.create(); // replaced by picocli

    @Option(
            names = "--region",
            paramLabel = "NAME=HOST,...",
            description =
                    "A region, and the machines of its nodes. May be repeated. Nodes on one host get consecutive ports. "
                            + "For Helm, give only the name.")
    private List<String> regions = new ArrayList<>();

    @Option(
            names = "--cluster",
            paramLabel = "NAME",
            description = "The cluster's name, which cannot change (default: main).")
    private @Nullable String cluster;

    @Option(names = "--account", paramLabel = "NAME", description = "The first account (default: team).")
    private String account = "team";

    @Option(
            names = "--public-host",
            paramLabel = "REGION=HOST",
            description =
                    "The name at which clients reach a region, such as a load balancer's (default: its first host).")
    private Map<String, String> publicHosts = new LinkedHashMap<>();

    @Option(
            names = "--issuer",
            paramLabel = "URL",
            description = "The OpenID Connect provider with which people sign in. Without it, they use keys.")
    private @Nullable String issuer;

    @Option(
            names = "--domains",
            paramLabel = "DOMAIN,...",
            description = "Admits everyone with a verified address in these domains (default: only invited people).")
    private @Nullable String domains;

    @Option(
            names = "--client-id",
            paramLabel = "ID",
            description = "The console's id at the provider (default: meridian).")
    private @Nullable String clientId;

    @Option(
            names = "--client-secret-file",
            paramLabel = "FILE",
            description = "A file with that client's secret, which is copied to each node. A public client has none.")
    private @Nullable Path clientSecretFile;

    @Option(names = "--for", paramLabel = "PLATFORM", description = "systemd (the default), compose or helm.")
    private String platform = "systemd";

    @Option(names = "--port-offset", paramLabel = "N", description = "Adds this number to every default port.")
    private int portOffset;

    @Option(names = "--out", paramLabel = "FOLDER", description = "The folder to write (default: the cluster's name).")
    private @Nullable Path out;

    InitCommand() {}

    @Override
    public Integer call() throws StartException {
        try {
            Platform target = Stream.of(Platform.values())
                    .filter(known -> known.name().equalsIgnoreCase(platform))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("--for takes systemd, compose or helm"));
            if (regions.isEmpty()) {
                ask(target);
            }
            ClusterSpec wanted = new ClusterSpec(
                    Objects.requireNonNullElse(cluster, "main"), hosts(), publicHosts, account, portOffset, signIn());
            SetupFolder folder = new SetupFolder(out == null ? Path.of(wanted.cluster()) : out);
            Instant now = NodeClock.ofSystem().instant();
            if (target == Platform.HELM) {
                folder.writeHelm(wanted, now);
            } else {
                folder.writeNodes(wanted, target, now);
                warn(folder.root().resolve(wanted.members().getFirst().name()).resolve(SetupFolder.CONFIG));
            }
            wanted.hosts().forEach((region, hosts) -> {
                if (Set.copyOf(hosts).size() < hosts.size()
                        && !wanted.members().getFirst().isLocal()) {
                    spec.commandLine()
                            .getErr()
                            .println("warning: several nodes of " + region + " share a host, and are lost with it");
                }
            });
            report(wanted, target, folder, now);
            return ExitCode.OK;
        } catch (IllegalArgumentException invalid) {
            throw new ParameterException(
                    spec.commandLine(), Terminal.printable(String.valueOf(invalid.getMessage())), invalid);
        } catch (IOException failed) {
            throw new StartException(ExitCode.IO, FileErrors.text(failed), failed);
        }
    }

    private void ask(Platform target) throws IOException {
        BufferedReader answers = new BufferedReader(new InputStreamReader(System.in, Charset.defaultCharset()));
        if (cluster == null) {
            cluster = answer(
                    answers, "Name of the cluster", "main", name -> ClusterSpec.requireName("the cluster", name));
        }
        Consumer<String> isRegion = name -> ClusterSpec.requireName("a region", name);
        Consumer<String> areHosts =
                text -> Stream.of(text.split(",", -1)).map(String::strip).forEach(ClusterSpec::requireHost);
        String region = answer(answers, "Name of the first region", "local", isRegion);
        while (!region.isEmpty()) {
            String question = "Hosts in " + region + ", separated by commas; three survive the loss of one";
            regions.add(
                    target == Platform.HELM ? region : region + "=" + answer(answers, question, "localhost", areHosts));
            region = answer(answers, "Name of another region, or nothing to finish", "", isRegion);
        }
        askForProvider(answers);
    }

    private void askForProvider(BufferedReader answers) throws IOException {
        if (issuer == null) {
            String url = answer(
                    answers,
                    "Issuer URL of your OpenID Connect provider, or nothing to sign in with keys",
                    "",
                    SignInSpec::requireIssuer);
            if (url.isEmpty()) {
                return;
            }
            issuer = url;
        }
        if (clientId == null) {
            clientId = answer(answers, "Client id", CLIENT_ID, SignInSpec::requireClientId);
        }
        if (clientSecretFile == null) {
            String file = answer(
                    answers,
                    "File with the client secret, or nothing for a public client",
                    "",
                    name -> SignInSpec.requireSecret(readSecret(typedPath(name))));
            clientSecretFile = file.isEmpty() ? null : typedPath(file);
        }
        if (domains == null) {
            domains = answer(
                    answers,
                    "E-mail domains to admit, or nothing to admit only invited people",
                    "",
                    SignInSpec::requireDomains);
        }
    }

    private Optional<SignInSpec> signIn() {
        if (issuer == null) {
            if (domains != null || clientId != null || clientSecretFile != null) {
                throw new IllegalArgumentException("--domains, --client-id and --client-secret-file need --issuer");
            }
            return Optional.empty();
        }
        return Optional.of(new SignInSpec(
                issuer,
                Objects.requireNonNullElse(clientId, CLIENT_ID),
                Optional.ofNullable(clientSecretFile).map(InitCommand::readSecret),
                Optional.ofNullable(domains).filter(text -> !text.isEmpty())));
    }

    /** No shell has expanded an answer. */
    private static Path typedPath(String text) {
        String home = Objects.requireNonNullElse(System.getenv("HOME"), "~");
        return Path.of(text.startsWith("~/") ? home + text.substring(1) : text);
    }

    private static String readSecret(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(SECRET_BYTES_MAX), StandardCharsets.UTF_8)
                    .replace("\uFEFF", "")
                    .strip();
        } catch (IOException failed) {
            // A name that no file has may be the secret itself, so it is not quoted.
            throw new IllegalArgumentException(
                    Files.exists(file)
                            ? "the client secret cannot be read: " + FileErrors.text(failed)
                            : "the client secret cannot be read, because there is no such file: save it in one, and give its name");
        }
    }

    /** Asks until the check accepts the answer. */
    private String answer(BufferedReader answers, String question, String usual, Consumer<String> check)
            throws IOException {
        while (true) {
            String text = answer(answers, question, usual);
            try {
                if (!text.equals(usual)) {
                    check.accept(text);
                }
                return text;
            } catch (IllegalArgumentException invalid) {
                spec.commandLine().getErr().println(Terminal.printable(String.valueOf(invalid.getMessage())));
            }
        }
    }

    private String answer(BufferedReader answers, String question, String usual) throws IOException {
        spec.commandLine().getErr().print(question + (usual.isEmpty() ? "" : " [" + usual + "]") + ": ");
        spec.commandLine().getErr().flush();
        String line = answers.readLine();
        if (line == null && !usual.isEmpty()) {
            throw new IllegalArgumentException("there is no answer: give --region NAME=HOST,HOST,HOST");
        }
        return line == null || line.isBlank() ? usual : line.strip();
    }

    private SequencedMap<String, List<String>> hosts() {
        SequencedMap<String, List<String>> hosts = new LinkedHashMap<>();
        for (String region : regions) {
            String[] parts = region.split("=", 2);
            List<String> own = parts.length == 1
                    ? List.of()
                    : Stream.of(parts[1].split(",", -1)).map(String::strip).toList();
            if (hosts.put(parts[0], own) != null) {
                throw new IllegalArgumentException(
                        "region " + parts[0] + " is given twice: separate its hosts by commas");
            }
        }
        return hosts;
    }

    private void warn(Path config) throws StartException {
        try {
            ConfigLoader.load(config, Map.of())
                    .warnings()
                    .forEach(warning -> spec.commandLine().getErr().println("warning: " + warning));
        } catch (ConfigException invalid) {
            throw ConfigOption.refusal(invalid);
        }
    }

    private void report(ClusterSpec wanted, Platform target, SetupFolder folder, Instant now) throws IOException {
        PrintWriter text = spec.commandLine().getOut();
        folder.kept().forEach(file -> text.println("Kept " + file + " as it was."));
        if (!folder.kept().isEmpty()) {
            text.println("Any file that was missing has been written again, without your changes to the others.");
        }
        text.println("Wrote " + folder.root() + ". Keep it private: it has the CA's key and every secret.");
        text.println();
        String console =
                target == Platform.HELM ? reportHelm(wanted, folder, text) : reportNodes(wanted, target, folder, text);
        text.println();
        wanted.signIn()
                .ifPresent(provider -> reportSignIn(
                        provider,
                        target == Platform.HELM ? helmConsolesOf(wanted, console) : consolesOf(wanted),
                        text));
        text.println((wanted.signIn().isPresent() ? "Or" : "Then") + " sign in with the key of the account "
                + wanted.account() + ":");
        text.println("  " + console + "/console/#token="
                + Files.readString(folder.accountKey()).strip());
        text.println("Your browser warns until it trusts " + folder.authority() + ".");
        text.println("The operator's token, which also shows the cluster, is in " + folder.operatorToken() + ".");
        text.println();
        text.println("Or use the command line:");
        text.println("  meridian database create first --url " + console + " --cacert "
                + Terminal.word(folder.authority().toString()) + " --api-key-file "
                + Terminal.word(folder.accountKey().toString()));
        if (folder.kept().isEmpty()) {
            text.println();
            text.println("Start the cluster before " + SetupFolder.deadlineAfter(now)
                    + ", or set a later 'bootstrap.deadline'.");
        }
        text.flush();
    }

    /** The URLs of the console, starting with the one that people are given. */
    private static List<String> consolesOf(ClusterSpec wanted) {
        return Stream.concat(wanted.hosts().keySet().stream().map(wanted::shownFor), wanted.members().stream())
                .map(SetupFolder::consoleOf)
                .distinct()
                .toList();
    }

    private static List<String> helmConsolesOf(ClusterSpec wanted, String forwarded) {
        return Stream.concat(
                        Stream.of(forwarded),
                        wanted.publicHosts().entrySet().stream()
                                .map(host -> SetupFolder.consoleOf(
                                        new Member(host.getKey(), host.getKey(), host.getValue(), 0))))
                .toList();
    }

    private static void reportSignIn(SignInSpec provider, List<String> consoles, PrintWriter text) {
        text.println("At " + provider.issuer() + ", give the client " + provider.clientId() + " these redirect URIs:");
        consoles.forEach(console -> text.println("  " + console + "/console/"));
        text.println(provider.domains()
                        .map(admitted -> "Everyone with an address in " + admitted)
                        .orElse("Everyone whom an operator invites")
                + " can then sign in at the first of them.");
        text.println();
    }

    /** Returns the console's URL. */
    private static String reportNodes(ClusterSpec wanted, Platform target, SetupFolder folder, PrintWriter text) {
        List<Member> nodes = wanted.members();
        boolean isCopied = nodes.size() > 1 && !nodes.getFirst().isLocal();
        if (isCopied) {
            text.println("Copy each node's folder to its machine:");
            nodes.forEach(node -> text.println("  scp -rp "
                    + Terminal.word(folder.root().resolve(node.name()).toString()) + " "
                    + (node.host().contains(":") ? "'[" + node.host() + "]:'" : node.host() + ":")));
        }
        text.println(
                nodes.size() == 1
                        ? "Start the node on " + nodes.getFirst().host() + ":"
                        : isCopied ? "Start it there:" : "Start the nodes:");
        for (Member node : nodes) {
            Path own = isCopied ? Path.of(node.name()) : folder.root().resolve(node.name());
            text.println(
                    target == Platform.COMPOSE
                            ? "  RUN_AS=\"$(id -u):$(id -g)\" docker compose -f "
                                    + Terminal.word(own.resolve("compose.yaml").toString()) + " up -d"
                            : "  meridian server --config "
                                    + Terminal.word(
                                            own.resolve(SetupFolder.CONFIG).toString()));
        }
        wanted.hosts().forEach((region, hosts) -> {
            if (isCopied && hosts.size() > 1 && !wanted.publicHosts().containsKey(region)) {
                text.println("Clients of " + region + " are given only " + hosts.getFirst()
                        + ". To survive its loss, they need a load balancer: see --public-host.");
            }
        });
        return SetupFolder.consoleOf(wanted.shownFor(nodes.getFirst().region()));
    }

    /** Returns the console's URL. */
    private static String reportHelm(ClusterSpec wanted, SetupFolder folder, PrintWriter text) {
        text.println("Install it, with your image:");
        text.println("  kubectl apply -f "
                + Terminal.word(folder.root().resolve("secrets.yaml").toString()));
        for (String region : wanted.hosts().keySet()) {
            text.println("  helm install meridian-" + region + " k8s/chart -n meridian -f "
                    + Terminal.word(folder.root().resolve("values.yaml").toString())
                    + " --set-string region=" + region + ",image.repository=REPOSITORY,image.tag=TAG");
        }
        text.println("  kubectl -n meridian port-forward service/meridian-"
                + wanted.hosts().firstEntry().getKey() + "-console 8000");
        return "https://localhost:8000";
    }
}
