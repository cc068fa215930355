package io.sluice.gatewaykafka.groups.epochs;

import java.util.Collection;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The values of {@code group.remote.assignor}. The first one is the default. */
public enum ServerAssignor {
    /** Evens out the number of partitions, and moves few. */
    UNIFORM("uniform"),
    /** Gives a member the same partitions of all topics that have the same size and the same subscribers. */
    RANGE("range");

    public final String kafkaName;

    ServerAssignor(String kafkaName) {
        this.kafkaName = kafkaName;
    }

    public static @Nullable ServerAssignor find(@Nullable String name) {
        return Stream.of(values())
                .filter(each -> each.kafkaName.equals(name))
                .findAny()
                .orElse(null);
    }

    /** The one that most members name. */
    static ServerAssignor electedBy(Collection<EpochMember> members) {
        return RANGE.votes(members) > UNIFORM.votes(members) ? RANGE : UNIFORM;
    }

    private long votes(Collection<EpochMember> members) {
        return members.stream().filter(each -> each.details.assignor() == this).count();
    }
}
