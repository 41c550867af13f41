// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.patch;

import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The product's methods whose calls the simulator observes, for its invariants and triggers. */
public enum Probe {
    ENTRY_BEGINS("io/meridian/store/state/AppliedState", "apply", true),
    ENTRY_APPLIED("io/meridian/store/state/AppliedState", "apply"),
    STATE_REPLACED("io/meridian/store/state/AppliedState", "replace"),
    RESTORE_ADVANCED("io/meridian/engine/part/RestoreLocks", "put"),
    CHUNK_BUFFERED("io/meridian/engine/placement/KeyOwnerships", "addChunk"),
    LOG_FROZEN("io/meridian/store/membership/Members", "freezeLog"),
    REPAIRING("io/meridian/store/segment/repair/ReplicaRepair", "beforeChunk"),
    CONFIGURED("com/alipay/sofa/jraft/core/NodeImpl", "unsafeApplyConfiguration"),
    PROPOSED("io/meridian/router/route/InternalProposer", "send"),
    CALL_BEGINS("io/meridian/control/common/GroupCalls", "write", true),
    PROPOSAL_BEGINS("io/meridian/router/route/InternalProposer", "apply", true),
    PROPOSAL_RETURNS("io/meridian/router/route/InternalProposer", "apply"),
    DATABASE_OPENED("io/meridian/engine/database/OpenDatabases", "put"),
    RECOVERED("io/meridian/store/backup/Recovery$Recovered", "<init>"),
    LEADER_ROUND_BEGINS("io/meridian/store/read/LeaderRounds", "start", true),
    REGION_ROUND_BEGINS("io/meridian/store/read/RegionRounds", "start", true),
    ROUND_CONFIRMED("io/meridian/store/read/ReadIndexes$Round", "confirmed", true),
    ELECTED("io/meridian/store/raft/Applier", "onLeaderStart"),
    SNAPSHOT_BEGUN("io/meridian/store/raft/Applier", "onSnapshotSave"),
    SNAPSHOT_REQUESTED("com/alipay/sofa/jraft/storage/snapshot/SnapshotExecutorImpl", "registerDownloadingSnapshot");

    private final String className;
    private final String methodName;

    private final boolean isAtEntry;

    /** Observes the method's returns. */
    Probe(String className, String methodName) {
        this(className, methodName, false);
    }

    Probe(String className, String methodName, boolean isAtEntry) {
        this.isAtEntry = isAtEntry;
        this.className = className;
        this.methodName = methodName;
    }

    /** The probes of a class; throws if it lacks a method that one of them names. */
    static List<Probe> of(ClassModel model) {
        List<Probe> probes = Stream.of(values())
                .filter(probe -> model.thisClass().name().equalsString(probe.className))
                .toList();
        for (Probe probe : probes) {
            if (model.methods().stream().filter(probe::observes).count() != 1) {
                throw new LinkageError("the probe " + probe + " needs one method " + probe.methodName);
            }
        }
        return probes;
    }

    boolean observes(MethodModel method) {
        return method.methodName().equalsString(methodName);
    }

    CodeTransform reporting(MethodModel method) {
        Consumer<CodeBuilder> report = code -> report(code, method.methodTypeSymbol());
        return isAtEntry ? Bytecode.atEntry(report) : Bytecode.atReturn(report);
    }

    /** Passes on the arguments that are objects or longs. */
    private void report(CodeBuilder code, MethodTypeDesc type) {
        code.ldc(name()).aload(0).loadConstant(type.parameterCount()).anewarray(ConstantDescs.CD_Object);
        for (int i = 0; i < type.parameterCount(); i++) {
            if (type.parameterType(i).equals(ConstantDescs.CD_long)) {
                code.dup().loadConstant(i).lload(code.parameterSlot(i));
                code.invokestatic(ConstantDescs.CD_Long, "valueOf", MethodTypeDesc.ofDescriptor("(J)Ljava/lang/Long;"))
                        .aastore();
            } else if (!type.parameterType(i).isPrimitive()) {
                code.dup().loadConstant(i).aload(code.parameterSlot(i)).aastore();
            }
        }
        Bytecode.hook(code, "returned", "(Ljava/lang/String;Ljava/lang/Object;[Ljava/lang/Object;)V");
    }
}
