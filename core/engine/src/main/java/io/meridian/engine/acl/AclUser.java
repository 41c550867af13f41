// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.acl;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An ACL user of a database, as ACL SETUSER defines it. Immutable.
 *
 * @param isOn whether the user may authenticate
 * @param isNoPass whether no password is needed; a client that sends one anyway must match one of the user's
 *     passwords, if it has any
 * @param skipsSanitizing the skip-sanitize-payload flag; stored only for compatibility with Redis' tools
 * @param passwords the SHA-256 of each password, in lower-case hex
 * @param scramKeys the SCRAM keys of some of the passwords, by digest. They are opaque here, and no reply shows them
 * @param level the name of the user's read consistency level; empty for the database's default
 * @param selectors the root selector, followed by those given in parentheses
 * @param createdIndex the index of the log entry that created the user, which distinguishes it from a later user
 *     with the same name; 0 for a configured user
 */
public record AclUser(
        boolean isOn,
        boolean isNoPass,
        boolean skipsSanitizing,
        List<String> passwords,
        Map<String, Bytes> scramKeys,
        String level,
        List<Selector> selectors,
        long createdIndex) {
    /** A user without rules, who cannot authenticate and has no permissions. */
    public static final AclUser NEW =
            new AclUser(false, false, false, List.of(), Map.of(), "", List.of(Selector.NOTHING), 0);

    /** The prefix of the rule that sets {@link #level}. */
    public static final String LEVEL = "CONSISTENCY=";

    /**
     * Limit (kafka): Passwords with SCRAM keys | A user's newest {SCRAM_PASSWORDS_MAX} | Older ones work only with
     * {@code PLAIN}
     *
     * <p>A login tries each of them.
     */
    public static final int SCRAM_PASSWORDS_MAX = 8;

    /**
     * Limit (commands): Users changed by {@code ACL SETUSER} | {RULES_MAX} rules and {BYTES_MAX} each;
     * {AclUsers.BYTES_MAX} per database | Refused
     */
    private static final int RULES_MAX = 1_000;

    private static final int BYTES_MAX = 64 << 10;
    private static final Reply.Failure TOO_MANY_RULES =
            new Reply.Failure("ERR a user has at most " + RULES_MAX + " rules, and 64 KiB of them");

    /** The overhead of a rule, password or selector; a user's own is twice that. */
    private static final int PART_BYTES = 128;

    private static final int DIGEST_CHARS = 64;
    private static final String INVALID_DIGEST =
            "The password hash must be exactly 64 characters and contain only lowercase hexadecimal characters";

    public AclUser {
        passwords = List.copyOf(passwords);
        scramKeys = Map.copyOf(scramKeys);
        selectors = List.copyOf(selectors);
    }

    /** A copy that records the index of the entry that created the user. */
    public AclUser createdAt(long index) {
        return new AclUser(isOn, isNoPass, skipsSanitizing, passwords, scramKeys, level, selectors, index);
    }

    /** A copy with these SCRAM keys too. Keys are dropped with their password, and beyond the newest passwords. */
    public AclUser withScramKeys(Map<String, Bytes> more) {
        Map<String, Bytes> kept = new TreeMap<>();
        for (String digest : passwords.reversed()) {
            Bytes keys = more.getOrDefault(digest, scramKeys.get(digest));
            if (keys != null && kept.size() < SCRAM_PASSWORDS_MAX) {
                kept.put(digest, keys);
            }
        }
        return new AclUser(isOn, isNoPass, skipsSanitizing, passwords, kept, level, selectors, createdIndex);
    }

    /** Whether this is an invalid user name. */
    public static boolean isInvalidName(Bytes name) {
        return Selector.hasSpace(name);
    }

    /** The SHA-256 of a password, in the stored form. */
    public static String digestOf(Bytes password) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(password.toArray()));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every JDK provides SHA-256", impossible);
        }
    }

    /** Joins a parenthesized selector that the client sent as several arguments into one rule. */
    public static List<Bytes> joined(List<Bytes> words) {
        checkSize(words.size());
        if (words.stream().mapToLong(Bytes::length).sum() > BYTES_MAX) {
            throw new CommandException(TOO_MANY_RULES);
        }
        List<Bytes> rules = new ArrayList<>(words.size());
        for (int i = 0; i < words.size(); i++) {
            Bytes rule = words.get(i);
            if (!rule.isEmpty() && rule.at(0) == '(') {
                Bytes first = rule;
                while (rule.at(rule.length() - 1) != ')') {
                    if (++i == words.size()) {
                        throw new CommandException(
                                Errors.quoting("ERR Unmatched parenthesis in acl selector starting at '", first, "'."));
                    }
                    rule = Errors.quoting(Errors.quoting("", rule, " "), words.get(i), "");
                }
            }
            rules.add(rule);
        }
        return rules;
    }

    /** Applies rules in order and returns the result; if one is invalid, throws Redis' error and applies none. */
    public AclUser with(List<Bytes> words) {
        List<Bytes> rules = joined(words);
        checkSize(rules.size());
        AclUser user = this;
        for (Bytes rule : rules) {
            try {
                user = user.with(rule);
            } catch (BadRuleException bad) {
                throw refused(rule, bad.reason());
            }
        }
        checkSize(user.passwords.size()
                + user.selectors.stream().mapToInt(Selector::size).sum());
        if (user.text().length() > BYTES_MAX) {
            throw new CommandException(TOO_MANY_RULES);
        }
        return user;
    }

    /** Limits the number of rules, because every command of the user is checked against all of them. */
    private static void checkSize(int rules) {
        if (rules > RULES_MAX) {
            throw new CommandException(TOO_MANY_RULES);
        }
    }

    /**
     * Rejects a syntactically invalid rule before it reaches the log or another node, because it may contain a
     * password.
     */
    public static void checkSyntax(Bytes rule) {
        try {
            var _ = NEW.with(rule);
        } catch (BadRuleException bad) {
            if (bad.reason().equals(BadRuleException.SYNTAX)) {
                throw refused(rule, bad.reason());
            }
        }
    }

    /** The error for an invalid rule. */
    public static CommandException refused(Bytes rule, String reason) {
        return new CommandException(Errors.quoting("ERR Error in ACL SETUSER modifier '", rule, "': " + reason));
    }

    private AclUser with(Bytes rule) {
        String word = Casing.upper(rule.toString());
        AclUser named = named(word);
        if (named != null) {
            return named;
        }
        if (word.startsWith(LEVEL)) {
            String other = Casing.lower(word.substring(LEVEL.length()));
            return new AclUser(isOn, isNoPass, skipsSanitizing, passwords, scramKeys, other, selectors, createdIndex);
        }
        if (rule.isEmpty()) {
            throw new BadRuleException(BadRuleException.SYNTAX);
        }
        Bytes rest = rule.slice(1, rule.length());
        return switch (rule.at(0)) {
            case '>' -> withPassword(digestOf(rest));
            case '#' -> withPassword(digestIn(rest));
            case '<' -> withoutPassword(digestOf(rest));
            case '!' -> withoutPassword(digestIn(rest));
            case '(' -> with(selectors, Optional.of(selectorIn(rest.slice(0, rest.length() - 1))));
            default -> {
                List<Selector> changed = new ArrayList<>(selectors);
                changed.set(0, selectors.getFirst().with(rule));
                yield with(changed, Optional.empty());
            }
        };
    }

    private @Nullable AclUser named(String rule) {
        return switch (rule) {
            case "ON" ->
                new AclUser(true, isNoPass, skipsSanitizing, passwords, scramKeys, level, selectors, createdIndex);
            case "OFF" ->
                new AclUser(false, isNoPass, skipsSanitizing, passwords, scramKeys, level, selectors, createdIndex);
            case "NOPASS" -> with(true, List.of());
            case "RESETPASS" -> with(false, List.of());
            case "SANITIZE-PAYLOAD" ->
                new AclUser(isOn, isNoPass, false, passwords, scramKeys, level, selectors, createdIndex);
            case "SKIP-SANITIZE-PAYLOAD" ->
                new AclUser(isOn, isNoPass, true, passwords, scramKeys, level, selectors, createdIndex);
            case "RESET" -> NEW.createdAt(createdIndex);
            case "CLEARSELECTORS" -> with(selectors.subList(0, 1), Optional.empty());
            default -> null;
        };
    }

    /** Splits the content of a parenthesized selector into rules. */
    public static List<Bytes> splitRules(Bytes rules) {
        List<Bytes> words = new ArrayList<>();
        int start = 0;
        for (int at = 0; at <= rules.length(); at++) {
            if (at == rules.length() || rules.at(at) == ' ') {
                if (at > start) {
                    words.add(rules.slice(start, at));
                }
                start = at + 1;
            }
        }
        return words;
    }

    private static Selector selectorIn(Bytes rules) {
        Selector selector = Selector.NOTHING;
        List<Bytes> words = splitRules(rules);
        checkSize(words.size());
        for (Bytes rule : words) {
            selector = selector.with(rule);
        }
        return selector;
    }

    /** Whether a text is a SHA-256 in lower-case hex. */
    public static boolean isDigest(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (!(c >= '0' && c <= '9') && !(c >= 'a' && c <= 'f')) {
                return false;
            }
        }
        return text.length() == DIGEST_CHARS;
    }

    private static String digestIn(Bytes text) {
        String digest = text.toString();
        if (!isDigest(digest)) {
            throw new BadRuleException(INVALID_DIGEST);
        }
        return digest;
    }

    private AclUser withPassword(String digest) {
        List<String> all = new ArrayList<>(passwords);
        if (!all.contains(digest)) {
            all.add(digest);
        }
        return with(false, all);
    }

    private AclUser withoutPassword(String digest) {
        List<String> left = new ArrayList<>(passwords);
        if (!left.remove(digest)) {
            throw new BadRuleException("The password you are trying to remove from the user does not exist");
        }
        return with(isNoPass, left);
    }

    private AclUser with(boolean open, List<String> others) {
        return new AclUser(isOn, open, skipsSanitizing, others, scramKeys, level, selectors, createdIndex)
                .withScramKeys(Map.of());
    }

    private AclUser with(List<Selector> some, Optional<Selector> more) {
        List<Selector> all = new ArrayList<>(some);
        more.ifPresent(all::add);
        return new AclUser(isOn, isNoPass, skipsSanitizing, passwords, scramKeys, level, all, createdIndex);
    }

    /** Whether a password with this digest authenticates the user. */
    public boolean acceptsPassword(String digest) {
        return isOn && (passwords.isEmpty() ? isNoPass : passwords.contains(digest));
    }

    public Rights rights(Bytes name) {
        return new Rights(name.toString(), selectors);
    }

    /** The approximate heap bytes of this user. */
    long memoryBytes() {
        int parts = passwords.size()
                + selectors.size()
                + selectors.stream().mapToInt(Selector::size).sum();
        return (long) PART_BYTES * (2 + parts + scramKeys.size()) + size();
    }

    /** The length of the rules and the SCRAM keys. */
    long size() {
        return text().length()
                + scramKeys.values().stream().mapToLong(Bytes::length).sum();
    }

    /** The flags in ACL GETUSER's reply. */
    public List<String> flags() {
        List<String> flags = new ArrayList<>();
        flags.add(isOn ? "on" : "off");
        if (isNoPass) {
            flags.add("nopass");
        }
        flags.add(skipsSanitizing ? "skip-sanitize-payload" : "sanitize-payload");
        if (!level.isEmpty()) {
            flags.add(Casing.lower(LEVEL) + level);
        }
        return flags;
    }

    /** The rules that recreate this user, as ACL LIST shows them. */
    public String text() {
        StringBuilder text = new StringBuilder(String.join(" ", flags()));
        passwords.forEach(digest -> text.append(" #").append(digest));
        text.append(' ').append(selectors.getFirst().text());
        selectors.stream()
                .skip(1)
                .forEach(selector -> text.append(" (").append(selector.text()).append(')'));
        return text.toString();
    }

    void writeTo(ByteWriter out) {
        out.u8((isOn ? 1 : 0) | (isNoPass ? 2 : 0) | (skipsSanitizing ? 4 : 0));
        out.varint(passwords.size() + scramKeys.size());
        passwords.forEach(digest -> out.bytes(Bytes.of(digest)));
        // Version 0.2.0 takes these for digests that match no password, so it can still follow an upstream's users.
        passwords.stream().filter(scramKeys::containsKey).forEach(digest -> out.bytes(scramEntryOf(digest)));
        out.bytes(Bytes.of(level));
        Rights.write(selectors, out);
        out.varint(createdIndex);
    }

    /** A password's digest, followed by its SCRAM keys. */
    private Bytes scramEntryOf(String digest) {
        Bytes keys = Objects.requireNonNull(scramKeys.get(digest));
        byte[] entry = new byte[DIGEST_CHARS + keys.length()];
        Bytes.of(digest).copyTo(entry, 0);
        keys.copyTo(entry, DIGEST_CHARS);
        return Bytes.of(entry);
    }

    static AclUser readFrom(ByteReader in) {
        int flags = in.u8();
        List<String> passwords = new ArrayList<>();
        Map<String, Bytes> scramKeys = new TreeMap<>();
        for (int left = in.count(); left > 0; left--) {
            Bytes entry = in.bytes();
            if (entry.length() > DIGEST_CHARS) {
                scramKeys.put(
                        entry.slice(0, DIGEST_CHARS).toString(),
                        entry.slice(DIGEST_CHARS, entry.length()).copy());
            } else {
                passwords.add(entry.toString());
            }
        }
        String level = in.bytes().toString();
        List<Selector> selectors = Rights.read(in);
        return new AclUser(
                (flags & 1) != 0,
                (flags & 2) != 0,
                (flags & 4) != 0,
                passwords,
                scramKeys,
                level,
                selectors,
                in.varint());
    }
}
