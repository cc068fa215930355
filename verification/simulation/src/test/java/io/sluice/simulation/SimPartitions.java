package io.sluice.simulation;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Partitions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The home group and the siblings of one queue, as the control shard derives them. */
final class SimPartitions {
    final String queue;
    final GroupForm form;
    private final SimControl control;
    private final List<SimGroup> groups = new ArrayList<>();

    /** Each number of partitions that it has had. */
    private final List<Integer> counts = new ArrayList<>();

    SimPartitions(SimControl control, GroupForm form, int count) {
        this.control = control;
        this.form = form;
        this.queue = form.name().toLowerCase(Locale.ROOT);
        extendTo(count);
        groups.forEach(this::define);
    }

    SimGroup home() {
        return groups.get(0);
    }

    SimGroup group(int partition) {
        return groups.get(partition);
    }

    int count() {
        return groups.size();
    }

    /** Whether the key belongs into that partition, or did so before a growth. */
    boolean mayHold(int partition, String key) {
        return counts.stream().anyMatch(count -> Partitions.ofKey(key, count) == partition);
    }

    /** Each shard learns of it when it can. Clients do when all new partitions exist. */
    void grow(int count, Runnable then) {
        int before = count();
        home().readyPartitions = before;
        extendTo(count);
        Set<SimGroup> unready = new HashSet<>(groups.subList(before, count));
        for (SimGroup group : groups) {
            control.redefine(group, () -> define(group), () -> {
                if (unready.remove(group) && unready.isEmpty()) {
                    home().readyPartitions = count;
                    control.announce(home());
                    then.run();
                }
            });
        }
    }

    private void extendTo(int count) {
        counts.add(count);
        while (count() < count) {
            groups.add(control.group(
                    "acme", Partitions.group("wide-" + queue, count()), (form.ordinal() + count()) % SimNode.SHARDS));
        }
    }

    private void define(SimGroup group) {
        group.queue(queue, Map.of("form", queue, "partitions", (long) count(), "orderByKey", form != GroupForm.STATE));
    }

    /** Names the partitions that are not empty. */
    Stream<String> left() {
        return List.copyOf(groups).stream()
                .flatMap(group -> control.leftIn(group, queue).map(text -> group.name + "/" + text));
    }
}
