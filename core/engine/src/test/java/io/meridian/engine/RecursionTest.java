// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Lists all recursive code in the engine, with the limit that bounds its depth.
 *
 * <p>Stack size differs between replicas, so only an explicit numeric limit may bound the recursion that an input
 * causes.
 */
class RecursionTest {
    private static final String DOCUMENT = "documents are at most Json.DEPTH_MAX deep";
    private static final String PATH = "PathParser.DEPTH_MAX, and Selection.NESTED_MAX for nested filters";
    private static final String PATTERN = "PatternParser.DEPTH_MAX";
    private static final String REPLY = "ReplyCodec.DEPTH_MAX";
    private static final String TRANSACTION = "transactions do not nest";
    private static final String SYNTAX = "the only input is the resource command-syntax.txt";
    private static final String ONCE = "delegates once, to an instance that does not delegate";
    private static final String INVERSE = "a change only records its inverse, which runs later and records nothing";
    private static final String TYPES = "follows the declarations of records, none of which contains itself";

    /** By class. If this test fails for new code, give it a depth limit and then add a line here. */
    private static final Map<String, String> BOUNDS = Map.ofEntries(
            entry("Changes", DOCUMENT),
            entry("Comparison", DOCUMENT),
            entry("JsonParser", DOCUMENT),
            entry("JsonReads", DOCUMENT),
            entry("JsonText", DOCUMENT),
            entry("JsonValue", DOCUMENT),
            entry("LargeArray", DOCUMENT),
            entry("LargeObject", DOCUMENT),
            entry("Merge", DOCUMENT),
            entry("NarrowFloats", DOCUMENT),
            entry("RdbJson", DOCUMENT),
            entry("StreamedJson", DOCUMENT),
            entry("Filter", PATH),
            entry("PathParser", PATH),
            entry("Selection", PATH),
            entry("PatternParser", PATTERN),
            entry("TextPattern", PATTERN),
            entry("RetryDelay", "RetryDelay.DEPTH_MAX"),
            entry("Condition", "ConditionParser.DEPTH_MAX"),
            entry("ConditionParser", "ConditionParser.DEPTH_MAX"),
            entry("ExpressionParser", "ExpressionParser.DEPTH_MAX"),
            entry("Datum", "each step of an aggregation nests at most two levels; see Pipeline.STEPS_MAX"),
            entry("Executor", TRANSACTION),
            entry("LostCancels", TRANSACTION),
            entry("ReadExecution", TRANSACTION),
            entry("Transaction", TRANSACTION),
            entry("LuaReplies", REPLY),
            entry("ReplyCodec", REPLY),
            entry("RetainedReply", REPLY),
            entry("ReplySize", REPLY),
            entry("BasicCodec", TYPES),
            entry("Codec", TYPES),
            entry("RecordCodec", TYPES),
            entry("DueHeap", "a binary heap of an int-sized list is at most 31 levels deep"),
            entry("BlockReader", ONCE),
            entry("SnapshotExpansion", ONCE),
            entry("CallerCheck", ONCE),
            entry("CommandReplies", ONCE),
            entry("ExpiryQuery", ONCE),
            entry("HiddenTables", ONCE),
            entry("ImportCommands", ONCE),
            entry("IndexRequest", ONCE),
            entry("JsonBuilder", ONCE),
            entry("KeyListeners", ONCE),
            entry("RdbReader", ONCE),
            entry("TokenCheck", ONCE),
            entry("Cells", INVERSE),
            entry("ChunkDeque", INVERSE),
            entry("FieldTable", INVERSE),
            entry("SortedEntries", INVERSE),
            entry("Argument", SYNTAX),
            entry("SyntaxParser", SYNTAX));

    private record Method(String owner, String name, String type) {}

    /** @param isExact whether the call cannot dispatch to an override: {@code super.remove(field)} */
    private record Call(Method method, boolean isExact) {}

    private final Map<String, Set<String>> supertypes = new HashMap<>();
    private final Map<String, Set<String>> subtypes = new HashMap<>();
    private final Map<Method, Set<Call>> calls = new HashMap<>();

    @Test
    void everyRecursionHasADepthLimit() throws IOException, URISyntaxException {
        Path classes = Path.of(
                Args.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        try (Stream<Path> files = Files.walk(classes)) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".class")).toList()) {
                read(ClassFile.of().parse(file));
            }
        }
        supertypes
                .keySet()
                .forEach(type -> allSupertypes(type)
                        .forEach(above -> subtypes.computeIfAbsent(above, _ -> new HashSet<>())
                                .add(type)));

        Set<String> found = new TreeSet<>();
        for (Method method : new Cycles().find()) {
            found.add(method.owner.replaceAll(".*/|\\$.*", ""));
        }

        assertThat(found).isEqualTo(new TreeSet<>(BOUNDS.keySet()));
    }

    private void read(ClassModel type) {
        String name = type.thisClass().asInternalName();
        Set<String> above = new HashSet<>();
        type.superclass().map(ClassEntry::asInternalName).ifPresent(above::add);
        type.interfaces().forEach(each -> above.add(each.asInternalName()));
        supertypes.put(name, above);
        for (MethodModel method : type.methods()) {
            Set<Call> called = new HashSet<>();
            method.code().ifPresent(code -> code.forEach(element -> called.addAll(calledBy(element))));
            calls.put(
                    new Method(
                            name,
                            method.methodName().stringValue(),
                            method.methodType().stringValue()),
                    called);
        }
    }

    /** A lambda counts as called where it is created. */
    private static List<Call> calledBy(CodeElement element) {
        List<Call> called = new ArrayList<>();
        switch (element) {
            case InvokeInstruction call -> called.add(new Call(methodOf(call.method()), isExact(call)));
            case InvokeDynamicInstruction made ->
                made.invokedynamic().bootstrap().arguments().forEach(argument -> {
                    if (argument instanceof MethodHandleEntry handle) {
                        called.add(new Call(methodOf(handle.reference()), false));
                    }
                });
            default -> {}
        }
        // A constructor calls its superclass constructor, which is a different method.
        called.removeIf(call -> call.method.name.equals("<init>"));
        return called;
    }

    private static Method methodOf(MemberRefEntry member) {
        return new Method(
                member.owner().asInternalName(),
                member.name().stringValue(),
                member.type().stringValue());
    }

    private static boolean isExact(InvokeInstruction call) {
        return call.opcode() == Opcode.INVOKESPECIAL;
    }

    private Set<String> allSupertypes(String type) {
        Set<String> all = new HashSet<>();
        for (String above : supertypes.getOrDefault(type, Set.of())) {
            all.add(above);
            all.addAll(allSupertypes(above));
        }
        return all;
    }

    /** Finds the methods that can reach themselves, with Tarjan's algorithm for strongly connected components. */
    private final class Cycles {
        /** The position of a method whose component is complete. */
        private static final int DONE = Integer.MAX_VALUE;

        private final Map<Call, List<Method>> targetsByCall = new HashMap<>();
        private final List<Method> stack = new ArrayList<>();
        private final Map<Method, Integer> positions = new HashMap<>();
        private final Set<Method> recursive = new HashSet<>();

        Set<Method> find() {
            calls.keySet().forEach(this::visit);
            return recursive;
        }

        /** Returns the lowest position on the stack that the method reaches. */
        private int visit(Method method) {
            int position = stack.size();
            Integer known = positions.putIfAbsent(method, position);
            if (known != null) {
                return known;
            }
            stack.add(method);
            int lowest = DONE;
            for (Call call : calls.getOrDefault(method, Set.of())) {
                for (Method target : targetsByCall.computeIfAbsent(call, RecursionTest.this::targets)) {
                    lowest = Math.min(lowest, visit(target));
                }
            }
            if (lowest <= position) {
                recursive.add(method);
            }
            if (lowest >= position) {
                while (stack.size() > position) {
                    positions.put(stack.removeLast(), DONE);
                }
                return DONE;
            }
            return lowest;
        }
    }

    /** The engine methods that a call may reach: in the declared type, its supertypes and its subtypes. */
    private List<Method> targets(Call call) {
        Method called = call.method;
        Set<String> types = new HashSet<>(allSupertypes(called.owner));
        types.add(called.owner);
        if (!call.isExact) {
            types.addAll(subtypes.getOrDefault(called.owner, Set.of()));
        }
        return types.stream()
                .map(type -> new Method(type, called.name, called.type))
                .filter(calls::containsKey)
                .toList();
    }
}
