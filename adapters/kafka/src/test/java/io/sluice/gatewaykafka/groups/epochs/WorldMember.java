package io.sluice.gatewaykafka.groups.epochs;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A client in an {@link EpochWorld}. */
abstract class WorldMember {
    final @Nullable String instanceId;
    List<String> names = EpochWorld.NAMES;
    String pattern = "";
    Set<AssignedPartition> told = Set.of();
    Set<AssignedPartition> used = Set.of();

    /** When it sent the latest request that the coordinator has accepted. */
    long confirmedMs;

    WorldMember(@Nullable String instanceId) {
        this.instanceId = instanceId;
    }

    abstract void send();

    /** Begins again with all that it has to say. */
    abstract void forgetRequest();

    abstract void loseAll();

    abstract boolean hasSession();

    abstract void stop(boolean inOrder);

    void finishRelease() {
        used = told;
    }

    /** Uses new partitions at once, and takes its time to release others. */
    final void use(Set<AssignedPartition> assignment) {
        told = assignment;
        used = Stream.concat(used.stream(), told.stream()).collect(Collectors.toSet());
    }

    final boolean wants(String topic) {
        return names.contains(topic) || topic.matches(pattern);
    }
}
