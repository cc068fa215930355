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
    /** @param generation or member epoch; negative from a client that is no member */
    KafkaError admitCommit(MemberIdentity who, int generation, List<CommittedOffset> offsets);

    boolean has(String memberId);

    /** Serves LeaveGroup. Completes with the error for each leaver. */
    Future<List<KafkaError>> remove(List<MemberIdentity> leavers);

    /**
     * Lets time pass, and expels the members that are silent or late.
     *
     * @param held whether Sluice holds back the requests of the member with that id
     */
    void pass(long elapsedMs, Predicate<String> held);

    /** Answers all open requests with the error. */
    void close(KafkaError error);

    GroupPhase phase();

    /** Whether it has no members, and expects none. */
    boolean isIdle();

    ConsumerGroupEntries.Head head();

    /** Which of these topics the members subscribe to; null if they are no consumers. */
    @Nullable
    Set<String> subscribedAmong(Set<String> topics);

    /** Goes through all members. */
    long heapBytes();
}
