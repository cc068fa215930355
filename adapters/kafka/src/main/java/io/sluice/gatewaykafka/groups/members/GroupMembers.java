package io.sluice.gatewaykafka.groups.members;

import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.ConsumerGroupEntries.CommittedOffset;
import io.vertx.core.Future;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The members of one consumer group, by either of Kafka's protocols. <em>Confined to:</em> one thread. */
public interface GroupMembers {
    /**
     * Checks whether the client may commit the offsets.
     *
     * @param generation the generation or member epoch; negative from a client that is not a member
     */
    KafkaError admitCommit(MemberIdentity who, int generation, List<CommittedOffset> offsets);

    boolean has(String memberId);

    /** Serves LeaveGroup. Completes with the error for each leaver. */
    Future<List<KafkaError>> remove(List<MemberIdentity> leavers);

    /**
     * Advances the time, and expels the members that are silent or late.
     *
     * @param held whether the connection of the member with that id is held
     */
    void pass(long elapsedMs, Predicate<String> held);

    /** Completes all open requests with the error. */
    void close(KafkaError error);

    GroupPhase phase();

    /** Whether it has no members, and expects none. */
    boolean isIdle();

    ConsumerGroupEntries.Head head();

    /** Returns those of the topics to which the members subscribe, or null if the members are not consumers. */
    @Nullable
    Set<String> subscribedAmong(Set<String> topics);

    /** Goes through all members. */
    long heapBytes();
}
