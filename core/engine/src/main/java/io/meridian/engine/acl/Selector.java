// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.acl;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import io.meridian.engine.CommandException;
import io.meridian.engine.Glob;
import io.meridian.engine.acl.KeyRules.Pattern;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An ACL selector: a set of commands with the keys and channels that they may use.
 *
 * <p>A user has at least one, and may do whatever any of them allows.
 */
public record Selector(CommandRules commands, KeyRules keys, ChannelRules channels) {
    public static final Selector NOTHING = new Selector(CommandRules.NONE, KeyRules.NONE, ChannelRules.NONE);
    public static final Selector EVERYTHING = new Selector(CommandRules.ALL, KeyRules.ALL, ChannelRules.ALL);

    /** This selector with one of ACL SETUSER's rules applied. */
    Selector with(Bytes rule) {
        Selector named = named(Casing.upper(rule.toString()));
        if (named != null) {
            return named;
        }
        if (rule.length() < 2 || hasSpace(rule)) {
            throw new BadRuleException(BadRuleException.SYNTAX);
        }
        Bytes rest = rule.slice(1, rule.length());
        return switch (rule.at(0)) {
            case '+', '-' -> of(commands.with(Casing.lower(rule.toString())));
            case '~' -> of(keys.with(new Pattern(glob(rest), true, true)));
            case '&' -> of(channels.with(glob(rest)));
            case '%' -> of(keys.with(limited(rest)));
            default -> throw new BadRuleException(BadRuleException.SYNTAX);
        };
    }

    private @Nullable Selector named(String rule) {
        return switch (rule) {
            case "ALLKEYS", "~*" -> of(KeyRules.ALL);
            case "RESETKEYS" -> of(KeyRules.NONE);
            case "ALLCHANNELS", "&*" -> of(ChannelRules.ALL);
            case "RESETCHANNELS" -> of(ChannelRules.NONE);
            case "ALLCOMMANDS" -> of(CommandRules.ALL);
            case "NOCOMMANDS" -> of(CommandRules.NONE);
            default -> null;
        };
    }

    /** Parses a key rule without its percent sign: {@code "RW~pattern"}. */
    private static Pattern limited(Bytes rule) {
        boolean isRead = false;
        boolean isWritten = false;
        for (int i = 0; i < rule.length(); i++) {
            switch (rule.at(i)) {
                case 'R', 'r' -> isRead = true;
                case 'W', 'w' -> isWritten = true;
                case '~' -> {
                    if (isRead || isWritten) {
                        return new Pattern(glob(rule.slice(i + 1, rule.length())), isRead, isWritten);
                    }
                    throw new BadRuleException(BadRuleException.SYNTAX);
                }
                default -> throw new BadRuleException(BadRuleException.SYNTAX);
            }
        }
        throw new BadRuleException(BadRuleException.SYNTAX);
    }

    /** Copies a pattern; rejects one that is too long to compile. */
    private static Bytes glob(Bytes pattern) {
        try {
            var _ = Glob.of(pattern);
        } catch (CommandException _) {
            throw new BadRuleException("The pattern is too long");
        }
        return pattern.copy();
    }

    /** Whether a rule contains whitespace, which separates rules, or a NUL, which ends a string in C. */
    static boolean hasSpace(Bytes text) {
        for (int i = 0; i < text.length(); i++) {
            byte b = text.at(i);
            if (b == 0 || b == ' ' || (b >= '\t' && b <= '\r')) {
                return true;
            }
        }
        return false;
    }

    private Selector of(CommandRules others) {
        return new Selector(others, keys, channels);
    }

    private Selector of(KeyRules others) {
        return new Selector(commands, others, channels);
    }

    private Selector of(ChannelRules others) {
        return new Selector(commands, keys, others);
    }

    /** The number of rules in this selector. */
    int size() {
        return commands.rules().size()
                + keys.patterns().size()
                + channels.patterns().size();
    }

    /** The rules that recreate this selector, as ACL LIST shows them. */
    String text() {
        StringBuilder text = new StringBuilder(keys.text());
        text.append(text.isEmpty() ? "" : " ");
        if (channels.isAll()) {
            text.append("&* ");
        } else {
            text.append("resetchannels ").append(channels.text());
            text.append(channels.patterns().isEmpty() ? "" : " ");
        }
        return text.append(commands.text()).toString();
    }

    void writeTo(ByteWriter out) {
        out.u8((commands.isAll() ? 1 : 0) | (keys.isAll() ? 2 : 0) | (channels.isAll() ? 4 : 0));
        out.varint(commands.rules().size());
        commands.rules().forEach(rule -> out.bytes(Bytes.of(rule)));
        out.varint(keys.patterns().size());
        for (Pattern pattern : keys.patterns()) {
            out.u8((pattern.isRead() ? 1 : 0) | (pattern.isWritten() ? 2 : 0));
            out.bytes(pattern.glob());
        }
        out.varint(channels.patterns().size());
        channels.patterns().forEach(out::bytes);
    }

    static Selector readFrom(ByteReader in) {
        int all = in.u8();
        List<String> rules = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            rules.add(in.bytes().toString());
        }
        List<Pattern> patterns = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            int use = in.u8();
            patterns.add(new Pattern(in.bytes().copy(), (use & 1) != 0, (use & 2) != 0));
        }
        List<Bytes> globs = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            globs.add(in.bytes().copy());
        }
        return new Selector(
                new CommandRules((all & 1) != 0, rules),
                new KeyRules((all & 2) != 0, patterns),
                new ChannelRules((all & 4) != 0, globs));
    }
}
