// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.patch;

import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.stream.Stream;

/**
 * The product's methods that may give an unusual answer at any time, such as a refusal. The simulator forces that
 * answer at random, like FoundationDB's BUGGIFY, so that their callers take the paths that otherwise need a rare race.
 */
public enum Fallback {
    LOCK_IS_TAKEN("io/meridian/store/state/AppliedState", "tryAnswer"),
    READ_GOES_TO_THE_LEADER("io/meridian/router/session/Reads", "canWaitLocally"),
    ROUTE_IS_STALE("io/meridian/router/route/GroupRoute", "leader"),
    BUDGET_IS_EXHAUSTED("io/meridian/engine/budget/NodeBudget", "tryAcquireUncounted"),
    INDEX_LOSES_CHANGES("io/meridian/engine/query/KeyChanges$Subscription", "tryCount"),
    LEARNER_SKIPS_RECORDS("io/meridian/store/ReplicaSegments", "hasSpareSpaceFor"),
    LEASE_IS_ENDING("io/meridian/queue/dispatch/LeaseTimer", "isEnding");

    private final String className;
    private final String methodName;

    Fallback(String className, String methodName) {
        this.className = className;
        this.methodName = methodName;
    }

    /** Those of a class; throws if it lacks a method that one of them names. */
    static List<Fallback> of(ClassModel model) {
        List<Fallback> found = Stream.of(values())
                .filter(fallback -> model.thisClass().name().equalsString(fallback.className))
                .toList();
        for (Fallback fallback : found) {
            if (model.methods().stream().filter(fallback::isOf).count() != 1) {
                throw new LinkageError("the fallback " + fallback + " needs one method " + fallback.methodName);
            }
        }
        return found;
    }

    boolean isOf(MethodModel method) {
        return method.methodName().equalsString(methodName);
    }

    /** Returns the simulator's answer instead of running the method, unless that answer is the method's object. */
    CodeTransform forcing(MethodModel method) {
        ClassDesc result = method.methodTypeSymbol().returnType();
        return Bytecode.atEntry(code -> {
            Label usual = code.newLabel();
            Bytecode.hook(
                    code.ldc(name()).aload(0), "fallback", "(Ljava/lang/String;Ljava/lang/Object;)Ljava/lang/Object;");
            code.dup().aload(0).if_acmpeq(usual);
            if (result.equals(ConstantDescs.CD_boolean)) {
                code.checkcast(ConstantDescs.CD_Boolean)
                        .invokevirtual(ConstantDescs.CD_Boolean, "booleanValue", MethodTypeDesc.of(result))
                        .ireturn();
            } else {
                code.checkcast(result).areturn();
            }
            code.labelBinding(usual).pop();
        });
    }
}
