// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.cluster;

/** What a scenario can violate. */
public enum Invariant {
    SAME_ENTRIES("replicas at the same incarnation, epoch and index have applied the same entries"),
    SNAPSHOTS("a snapshot and the entries after it yield the same state as all entries"),
    READS("a read index covers what replicas have applied, and a node answers only after it has heard from a majority"),
    ONE_OWNER("two groups accept writes to one key only if a failover or a restore separates them"),
    LAST_COPY("no group deletes the last complete copy of a key or segment"),
    ONE_PLACEMENT("within one history, a layout generation has one placement"),
    ACKNOWLEDGED_WRITES("each acknowledged write is applied once, or is in a lost-writes file; a refused one never is"),
    DURABILITY("what a node relies on to survive a power loss is synced"),
    CONSISTENCY("between two failovers or restores, writes are linearizable and reads keep their level"),
    VALUES("a value of any type reads back as it was written"),
    MEMORY("a node keeps to its memory limit, and evicts only what its policy allows"),
    FULL_DISK("a learner that is short of disk space skips the records of topics"),
    DELIVERIES("messages go only to allowed addresses, on time and in their queue's order, and once for each tick"),
    CONSUMER_GROUPS("a consumer group gets every record, and keeps its commits"),
    MEMBERS("a term has one leader, no change of voters loses a majority, and the rebalancer keeps each placement"),
    EXPIRY("a key that a session has seen expire does not reappear, and every expired key is removed"),
    INCARNATIONS("only all nodes of a region can bootstrap again, and that incarnation is quarantined and never mixes"),
    FEATURE_LEVELS("no group rises above the feature level that a member allows"),
    ANONYMOUS_CLIENTS("a node buffers no large request of a client that has not authenticated"),
    ASSERTIONS("the product's assertions hold"),
    CONFIRMED_WRITES("a write that WAITAOF confirmed in all regions survives any single failover"),
    RESTORES("a restore yields a state that each group once had, or refuses"),
    EXPORTS("after a successful cutover, the Redis of an export has every write that was acknowledged before it"),
    REVOCATIONS("creations, deletions, refused creations and revocations hold, and no two databases get the same id"),
    INDEXES("a search returns exactly the documents that are in the keys"),
    LIVENESS("once the faults end, the runbooks lead to a healthy cluster within 120 seconds"),
    SURVIVAL("within ten seconds of a region's outage, a database that survives one takes writes in the other regions"),
    SHORT_SWITCH("while all nodes respond, a move leaves keys unserved for at most its pause and two seconds"),
    NO_CRASH("a node starts, and none of its threads dies, unless its disk fails"),
    /** Not a property of the product. */
    SIMULATOR("the simulator controls everything that the nodes do");

    private final String statement;

    Invariant(String statement) {
        this.statement = statement;
    }

    public String statement() {
        return statement;
    }

    public ViolationException violated(String evidence) {
        return new ViolationException(this, evidence);
    }
}
