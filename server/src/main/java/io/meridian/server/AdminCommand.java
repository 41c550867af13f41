// SPDX-License-Identifier: Apache-2.0
package io.meridian.server;

import io.meridian.router.topology.AccessToken;
import io.meridian.router.topology.HostPort;
import io.meridian.server.admin.Orders;
import io.meridian.server.config.NodeConfig;
import io.meridian.server.node.ExitCode;
import io.meridian.server.node.StartException;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** {@code meridian admin ...}. */
@Command(
        name = "admin",
        description = "Changes or checks a running cluster.",
        mixinStandardHelpOptions = true,
        subcommands = {AdminCommand.ReplaceNode.class, AdminCommand.HandOver.class, AdminCommand.Verify.class})
final class AdminCommand implements Runnable {
    @Spec
    private CommandSpec spec = CommandSpec.create(); // picocli puts the real one here

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "a command is missing: replace-node, hand-over or verify");
    }

    /** {@code meridian admin replace-node}. */
    @Command(
            name = "replace-node",
            description = "Lets a node whose disk was lost vote again. Start it first, with an empty data directory.",
            mixinStandardHelpOptions = true,
            footer = {
                "",
                "Tells what is done, and ends once the node votes. When it is interrupted, the cluster goes on by"
                        + " itself. Ends with 69 when the cluster refuses, or no node answers."
            })
    static final class ReplaceNode extends Order {
        @Parameters(paramLabel = "NAME", description = "The node, as the configuration names it.")
        private String name = "";

        @Override
        String path() {
            return Orders.REPLACE_NODE + "?name=" + URLEncoder.encode(name, StandardCharsets.UTF_8);
        }

        @Override
        void tellThatNothingWasToDo(PrintWriter out) {
            out.println("nothing was replaced: node " + name + " voted already");
        }
    }

    /** {@code meridian admin hand-over}. */
    @Command(
            name = "hand-over",
            description = "Has other nodes lead the groups that a node leads, as before work on its machine.",
            mixinStandardHelpOptions = true,
            footer = {
                "",
                "Writes wait for a moment meanwhile. A stop does this by itself. Ends with 69 when no other node could"
                        + " take over."
            })
    static final class HandOver extends Order {
        @Override
        String path() {
            return Orders.HAND_OVER;
        }
    }

    /** {@code meridian admin verify}. */
    @Command(
            name = "verify",
            description = "Compares the data of all replicas of each group at one index, while the cluster is used.",
            mixinStandardHelpOptions = true,
            footer = {"", "Ends with 65 when replicas differ, and with 69 when some could not be compared."})
    static final class Verify extends Order {
        @Option(names = "--json", description = "Prints an array with an object for each replica, not a table.")
        private boolean asJson;

        @Override
        String path() {
            return Orders.VERIFY + "?run=" + UUID.randomUUID() + (asJson ? "&json" : "");
        }

        @Override
        PrintWriter progress(CommandLine line) {
            // The outcome alone is what another program reads.
            return line.getErr();
        }
    }

    /** An address as in the configuration; {@code http://} may stand in front of it, as in an address for curl. */
    static final class AdminAddress implements ITypeConverter<HostPort> {
        @Override
        public HostPort convert(String text) {
            try {
                return HostPort.parse(text.replaceFirst("^http://", "").replaceFirst("/$", ""));
            } catch (IllegalArgumentException refused) {
                throw new TypeConversionException("'" + text + "' is not " + HostPort.EXPECTED);
            }
        }
    }

    /** An order to a running node, given again and again until it is carried out; each answer tells how far it is. */
    abstract static class Order implements Callable<Integer> {
        private static final Duration PATIENCE = Duration.ofSeconds(10);
        private static final long PAUSE_MILLIS = 500;

        @Spec
        private CommandSpec spec = CommandSpec.create(); // picocli puts the real one here

        @Mixin
        private ConfigOption option = new ConfigOption();

        @Option(
                names = "--admin",
                paramLabel = "HOST:PORT",
                converter = AdminAddress.class,
                description = "The admin port of the node to ask; without it that of the configuration's own node. With"
                        + " it, a configuration is needed only for the peer secret, where the cluster has one.")
        private @Nullable HostPort admin;

        abstract String path();

        /** Where to tell how far the order is, before its outcome. */
        PrintWriter progress(CommandLine line) {
            return line.getOut();
        }

        /** Called where the very first answer says that the order is carried out. */
        void tellThatNothingWasToDo(PrintWriter out) {}

        @Override
        public Integer call() throws StartException, InterruptedException {
            if (admin == null && !option.isGiven()) {
                throw new ParameterException(
                        spec.commandLine(),
                        "where does the cluster listen? Add --config=FILE, or --admin=HOST:PORT, or both");
            }
            Optional<NodeConfig> config =
                    option.isGiven() ? Optional.of(option.load().config()) : Optional.empty();
            HostPort asked =
                    admin != null ? admin : config.orElseThrow().listen().admin();
            URI base = URI.create("http://" + reachable(asked));
            HttpRequest order = HttpRequest.newBuilder(base.resolve(path()))
                    .timeout(PATIENCE)
                    .header(
                            "Authorization",
                            Orders.credential(config.flatMap(NodeConfig::peerSecret)
                                    .map(AccessToken::sha256)
                                    .orElse("")))
                    .POST(HttpRequest.BodyPublishers.noBody())
                    .build();
            try (HttpClient client =
                    HttpClient.newBuilder().connectTimeout(PATIENCE).build()) {
                return repeat(client, order);
            } catch (IOException failed) {
                // The exception has no message where nobody listens.
                String reason = failed.getMessage() == null ? "" : " (" + failed.getMessage() + ")";
                throw new StartException(
                        ExitCode.UNAVAILABLE,
                        "no node answers at " + base + reason + ": name its admin port with --admin",
                        failed);
            }
        }

        /** A node that listens on all addresses is reached through the loopback one. */
        private static HostPort reachable(HostPort address) {
            return switch (address.host()) {
                case "0.0.0.0", "::", "[::]" -> new HostPort("127.0.0.1", address.port());
                default -> address;
            };
        }

        private int repeat(HttpClient client, HttpRequest order)
                throws IOException, InterruptedException, StartException {
            PrintWriter out = spec.commandLine().getOut();
            String told = "";
            for (boolean isFirst = true; ; isFirst = false) {
                HttpResponse<String> answer = client.send(order, HttpResponse.BodyHandlers.ofString());
                String text = answer.body().strip();
                OptionalInt exit =
                        switch (answer.statusCode()) {
                            case 202 -> OptionalInt.empty();
                            case 200 -> OptionalInt.of(ExitCode.OK);
                            case 422 -> OptionalInt.of(ExitCode.DATA);
                            case 424 -> OptionalInt.of(ExitCode.UNAVAILABLE);
                            default -> throw new StartException(ExitCode.UNAVAILABLE, text);
                        };
                if (!text.equals(told)) {
                    PrintWriter to = exit.isPresent() ? out : progress(spec.commandLine());
                    to.println(text);
                    to.flush();
                    told = text;
                }
                if (exit.isPresent()) {
                    if (isFirst) {
                        tellThatNothingWasToDo(out);
                        out.flush();
                    }
                    return exit.getAsInt();
                }
                Thread.sleep(PAUSE_MILLIS); // the cluster does not report progress by itself: the order is given again
            }
        }
    }
}
