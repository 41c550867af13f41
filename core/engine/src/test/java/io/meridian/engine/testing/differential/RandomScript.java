// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Generates random Lua scripts that terminate quickly, most of them with an error. */
final class RandomScript {
    private static final String[] BINARY = {
        "+", "-", "*", "/", "%", "..", "==", "~=", "<", "<=", ">", ">=", "and", "or", "^"
    };
    private static final String[] CONSTANTS = {
        "nil",
        "true",
        "false",
        "0",
        "1",
        "2",
        "3",
        "-1",
        "0.5",
        "10",
        "'a'",
        "'b'",
        "'2'",
        "'x y'",
        "{}",
        "{1, 2, 3}",
        "{x = 1}"
    };
    private static final String[] FIELDS = {"x", "y", "z"};
    private static final int DEPTH_MAX = 3;

    private final Random random;
    private final StringBuilder text = new StringBuilder();
    private final List<String> names = new ArrayList<>(List.of("a", "b", "c"));
    private int functions;
    private int loops;
    private int made;

    private RandomScript(long seed) {
        random = new Random(seed);
    }

    static String of(long seed) {
        RandomScript script = new RandomScript(seed);
        script.text.append("local a, b, c = 1, {x = 2, 5, 6}, 'c'\n");
        int parts = 1 + script.random.nextInt(4);
        script.text.append("local results = {}\n");
        for (int part = 0; part < parts; part++) {
            script.text.append("results[#results + 1] = {pcall(function(...)\n");
            script.functions++;
            script.block(1);
            script.functions--;
            script.text.append("end, 7, 'eight')}\n");
        }
        return script.text.append("return results, a, b, c").toString();
    }

    private void block(int depth) {
        int visible = names.size();
        int count = 1 + random.nextInt(depth == 1 ? 5 : 2);
        for (int at = 0; at < count; at++) {
            statement(depth);
        }
        if (random.nextInt(3) == 0) {
            text.append("return ").append(list(depth)).append('\n');
        }
        while (names.size() > visible) {
            names.removeLast();
        }
    }

    private void statement(int depth) {
        int kind = random.nextInt(depth >= DEPTH_MAX ? 7 : 14);
        switch (kind) {
            case 0, 1 -> {
                String value = list(depth);
                String name = declare();
                if (random.nextBoolean()) {
                    name = name + ", " + declare();
                }
                text.append("local ").append(name).append(" = ").append(value).append('\n');
            }
            case 2, 3, 4 ->
                text.append(target()).append(" = ").append(expression(depth)).append('\n');
            case 5 ->
                text.append(target() + ", " + target() + " = " + list(depth)).append('\n');
            case 6 -> {
                if (loops > 0) {
                    text.append("if ").append(expression(depth)).append(" then break end\n");
                }
            }
            case 7, 8 -> {
                text.append("if ").append(expression(depth)).append(" then\n");
                block(depth + 1);
                if (random.nextBoolean()) {
                    text.append("elseif ").append(expression(depth)).append(" then\n");
                    block(depth + 1);
                }
                if (random.nextBoolean()) {
                    text.append("else\n");
                    block(depth + 1);
                }
                text.append("end\n");
            }
            case 9 -> loop("for " + "i" + made + " = 1, " + random.nextInt(4) + " do\n", "i" + made++, depth, "end\n");
            case 10 -> loop("for k" + made + " in ipairs({4, 5, 'six'}) do\n", "k" + made++, depth, "end\n");
            case 11 -> {
                String counter = "n" + made++;
                text.append("local ").append(counter).append(" = 0\n");
                loop(
                        "while " + counter + " < 3 do " + counter + " = " + counter + " + 1\n",
                        counter + "",
                        depth,
                        "end\n");
            }
            case 12 -> {
                String counter = "n" + made++;
                text.append("local ").append(counter).append(" = 0\n");
                int visible = names.size();
                loops++;
                text.append("repeat ")
                        .append(counter)
                        .append(" = ")
                        .append(counter)
                        .append(" + 1\n");
                String inner = declare();
                text.append("local " + inner + " = " + expression(depth) + "\n");
                text.append("until " + counter + " > 2 or " + inner + "\n");
                loops--;
                while (names.size() > visible) {
                    names.removeLast();
                }
            }
            default -> {
                String name = declare();
                text.append("local function " + name + "(p, ...)\n");
                function(depth);
                text.append("end\n");
                text.append(target() + " = " + name + "(" + list(depth) + ")\n");
            }
        }
    }

    /** Functions never call other functions, so all of them terminate. */
    private void function(int depth) {
        names.add("p");
        int outerLoops = loops;
        loops = 0;
        functions++;
        block(depth + 1);
        functions--;
        loops = outerLoops;
        names.remove("p");
    }

    private void loop(String head, String variable, int depth, String end) {
        text.append(head);
        boolean isCounter = variable.startsWith("n");
        if (!isCounter) {
            names.add(variable);
        }
        loops++;
        block(depth + 1);
        loops--;
        if (!isCounter) {
            names.remove(variable);
        }
        text.append(end);
    }

    private String declare() {
        String name = random.nextInt(3) == 0 ? pick(new String[] {"a", "b", "c"}) : "v" + made++;
        names.add(name);
        return name;
    }

    private String target() {
        String name = names.get(random.nextInt(names.size()));
        return switch (random.nextInt(6)) {
            case 0 -> name + "." + pick(FIELDS);
            case 1 -> name + "[" + expression(DEPTH_MAX) + "]";
            default -> name;
        };
    }

    private String list(int depth) {
        StringBuilder list = new StringBuilder(expression(depth));
        while (random.nextInt(3) == 0) {
            list.append(", ").append(random.nextInt(4) == 0 && functions > 0 ? "..." : expression(depth));
        }
        return list.toString();
    }

    private String expression(int depth) {
        if (depth > DEPTH_MAX + 1) {
            return random.nextBoolean() ? pick(CONSTANTS) : names.get(random.nextInt(names.size()));
        }
        return switch (random.nextInt(16)) {
            case 0, 1, 2 -> pick(CONSTANTS);
            case 3, 4, 5, 6 -> names.get(random.nextInt(names.size()));
            case 7, 8, 9 -> expression(depth + 2) + " " + pick(BINARY) + " " + expression(depth + 2);
            case 10 -> "(" + expression(depth + 1) + ")";
            case 11 -> pick(new String[] {"not ", "-", "#"}) + names.get(random.nextInt(names.size()));
            case 12 -> names.get(random.nextInt(names.size())) + "." + pick(FIELDS);
            case 13 -> names.get(random.nextInt(names.size())) + "[" + expression(depth + 2) + "]";
            case 14 -> pick(new String[] {"type", "tostring", "tonumber", "select"}) + "(" + list(depth + 2) + ")";
            default -> "{" + list(depth + 2) + ", " + pick(FIELDS) + " = " + expression(depth + 2) + "}";
        };
    }

    private String pick(String[] of) {
        return of[random.nextInt(of.length)];
    }
}
