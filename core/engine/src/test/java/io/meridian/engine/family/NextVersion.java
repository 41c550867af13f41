// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family;

import static io.meridian.engine.command.Family.STRING;
import static io.meridian.engine.command.KeySpec.key;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.family.acl.AclCommands;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.value.StringValue;
import java.util.ArrayList;
import java.util.List;

/**
 * A simulated next release for upgrade tests. Its extra feature level adds a write, a read, and a new option and a
 * changed reply for an existing write.
 */
public final class NextVersion {
    /** The feature level that it adds. */
    public static final int LEVEL = FeatureLevels.KNOWN.highest() + 1;

    /**
     * This version's commands plus {@code PUT key value}, {@code LOOK key}, and {@code GETSET key value LOUD}, which
     * appends "!" to the value. GETSET on a missing key returns an empty string.
     */
    public static final CommandTable TABLE = table();

    private NextVersion() {}

    private static CommandTable table() {
        List<Command> rows = new ArrayList<>(AllCommands.TABLE.commands().stream()
                .filter(command -> !command.spec().name().equals("GETSET") && !isDryRun(command))
                .toList());
        // ACL DRYRUN looks up commands, and must use the next version's table.
        AclCommands.of(() -> NextVersion.TABLE, _ -> true).stream()
                .filter(NextVersion::isDryRun)
                .forEach(rows::add);
        rows.add(
                STRING.write("GETSET", -3, key(1), "1.0.0", NextVersion::getset).fixedBelow(LEVEL));
        rows.add(STRING.write("PUT", 3, key(1), "99.0.0", NextVersion::put).atLevel(LEVEL));
        rows.add(STRING.read("LOOK", 2, key(1), "99.0.0", NextVersion::look).atLevel(LEVEL));
        List<String> versions = new ArrayList<>(FeatureLevels.KNOWN.versions());
        versions.add("99.1.0");
        return new CommandTable(rows, new FeatureLevels(versions), AllCommands.VALUES, AllCommands.PARTS);
    }

    private static boolean isDryRun(Command command) {
        return command.spec().name().equals("ACL|DRYRUN");
    }

    private static Mutation put(Args args) {
        Bytes key = args.bytesAt(1);
        StringValue value = new StringValue(args.bytesAt(2));
        return (keys, _) -> {
            keys.put(key, value, KeyspaceView.NEVER);
            return Reply.OK;
        };
    }

    private static Query look(Args args) {
        Bytes key = args.bytesAt(1);
        return keys -> keys.find(key, StringValue.class)
                .<Reply>map(value -> new Reply.Bulk(value.bytes()))
                .orElse(Reply.NIL);
    }

    private static Mutation getset(Args args) {
        boolean isLoud = args.count() == 4 && args.isWord(3, "LOUD");
        if (isLoud) {
            args.requireLevel(LEVEL);
        } else if (args.count() > 3) {
            throw Errors.syntax();
        }
        Bytes key = args.bytesAt(1);
        StringValue value = new StringValue(isLoud ? Bytes.of(args.textAt(2) + "!") : args.bytesAt(2));
        return (keys, _) -> {
            Reply old = keys.find(key, StringValue.class)
                    .<Reply>map(had -> new Reply.Bulk(had.bytes()))
                    .orElse(keys.featureLevel() < LEVEL ? Reply.NIL : new Reply.Bulk(Bytes.EMPTY));
            keys.put(key, value, KeyspaceView.NEVER);
            return old;
        };
    }
}
