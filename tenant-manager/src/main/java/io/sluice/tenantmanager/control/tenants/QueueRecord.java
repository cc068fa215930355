package io.sluice.tenantmanager.control.tenants;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.Selector;
import io.sluice.queuegroups.api.QueueRole;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A queue's definition, as the control shard stores it. A queue with partitions has one record for each. Immutable.
 *
 * @param id never reused
 * @param labels data that protocol adapters store with the queue. The tenant manager does not interpret it, and data
 *     shards do not get it
 * @param revision the index of the control log's entry that last set its options
 * @param ready whether its data shard has confirmed its creation
 * @param importedId the {@link #lastingId} that a stream had before it was imported; null for other queues
 * @param mergesInto for a <em>merge source</em>, which is an undeleted queue such as {@code amq.merging.NAME}, the
 *     queue into which its messages are being moved. It is empty for an ordinary queue that merely has such a name. It
 *     is null for other names, and for a queue that got its name before the cluster reached format version 6
 */
public record QueueRecord(
        long id,
        String name,
        QueueOptions options,
        SortedMap<String, String> labels,
        long revision,
        boolean ready,
        @Nullable Long importedId,
        @Nullable String mergesInto) {
    public QueueRecord {
        labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
    }

    public QueueRecord(
            long id,
            String name,
            QueueOptions options,
            SortedMap<String, String> labels,
            long revision,
            boolean ready) {
        this(id, name, options, labels, revision, ready, null, null);
    }

    public QueueRecord withMergesInto(@Nullable String successor) {
        return new QueueRecord(id, name, options, labels, revision, ready, importedId, successor);
    }

    public QueueRole role() {
        return mergesInto == null || mergesInto.isEmpty() ? QueueRole.initial(name) : QueueRole.mergeSource(mergesInto);
    }

    /**
     * Returns the id by which clients that store offsets identify a stream. An import preserves it. It is a hash
     * instead of the queue id, because queue ids follow the same sequence in every cluster, and so would collide after
     * an import.
     */
    public long lastingId(long tenantId) {
        return importedId != null ? importedId : mix(mix(mix(tenantId) + id) + name.hashCode());
    }

    /** A hash that changes with the options and the labels. */
    public long version() {
        long hash = mix(mix(id) + revision);
        for (Map.Entry<String, String> label : labels.entrySet()) {
            hash = mix(mix(hash + label.getKey().hashCode()) + label.getValue().hashCode());
        }
        return hash;
    }

    /** Stored offsets and logged commands depend on the result: never change this. */
    private static long mix(long value) {
        long product = value * 0x9E3779B97F4A7C15L;
        return product ^ (product >>> 32);
    }

    /** Name of its dead-letter queue, or empty. */
    public String deadLetterQueue() {
        return options.get(QueueOption.DEAD_LETTER_QUEUE);
    }

    public int partitions() {
        return Partitions.count(options);
    }

    public GroupForm form() {
        return options.get(QueueOption.FORM);
    }

    /** Returns the filter of each declared subscription, by its name. */
    public SortedMap<String, String> declaredSubscriptions() {
        return options.get(QueueOption.SUBSCRIPTIONS).entries();
    }

    /** Returns the selector of a declared subscription. */
    public Selector selector(String subscription) {
        return Selector.parse(options.get(QueueOption.SELECTORS).entries().getOrDefault(subscription, ""));
    }

    QueueRecord withLastingId(long tenantId) {
        return form() == GroupForm.STREAM
                ? new QueueRecord(id, name, options, labels, revision, ready, lastingId(tenantId), mergesInto)
                : this;
    }

    public QueueRecord asReady() {
        return ready
                ? this
                : new QueueRecord(id, name, options, labels, revision, /* ready= */ true, importedId, mergesInto);
    }

    public QueueRecord withOptions(QueueOptions changed, long changedAt) {
        return new QueueRecord(id, name, changed, labels, changedAt, ready, importedId, mergesInto);
    }

    public QueueRecord withLabels(SortedMap<String, String> changed) {
        return new QueueRecord(id, name, options, changed, revision, ready, importedId, mergesInto);
    }

    public int labelChars() {
        return labels.entrySet().stream()
                .mapToInt(label -> label.getKey().length() + label.getValue().length())
                .sum();
    }
}
