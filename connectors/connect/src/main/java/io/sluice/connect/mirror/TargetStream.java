package io.sluice.connect.mirror;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.client.SluiceException;
import io.sluice.connect.settings.ConnectorProblem;
import io.sluice.protocol.ClientDeclaration;
import io.sluice.protocol.ErrorCode;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The copy of a stream. It must have exactly the messages that its position counts. That one rule finds producers at
 * the target, a second mirror, a loop of mirrors, and a copy that was replaced.
 */
record TargetStream(SiteApi api, String name) {
    /** The options that a new copy takes from its source. Others concern consumers, or would drop messages. */
    private static final List<String> COPIED = List.of(
            "form",
            "maxMessages",
            "maxBytes",
            "maxAgeMs",
            "compact",
            "tombstoneMs",
            "compactionLagMs",
            "orderByKey",
            "orderBy",
            "alias",
            "labels",
            "partitions");

    /** How long committed messages may take to reach a partition in another shard. */
    private static final long MAX_FORWARDING_NS = TimeUnit.SECONDS.toNanos(5);

    private static final long RETRY_MS = 100;

    /** Returns null if it does not exist, and throws if it cannot be a copy of the source. */
    @Nullable
    StreamInfo describe(StreamInfo source) {
        StreamInfo info = api.describe(name);
        if (info != null && info.partitions().size() > source.partitions().size()) {
            throw new ConnectorProblem(
                    "the target has more partitions than the source, so message keys would change their"
                            + " partition: add partitions to the source, or delete the target's stream");
        }
        if (info != null && !info.definition().path("dedupeHeader").asText("").isEmpty()) {
            throw new ConnectorProblem("the target would drop messages as duplicates: run `sluice queue put "
                    + api.address(name) + " --set dedupeHeader=none` there");
        }
        return info;
    }

    void create(StreamInfo source) {
        ObjectNode options = source.definition().deepCopy();
        if (options.path("labels") instanceof ObjectNode labels) {
            // The list would not follow the source, and would then refuse its later schemas.
            labels.remove(ClientDeclaration.PULSAR_SCHEMAS);
        }
        put(
                options.retain(COPIED),
                false,
                "--set form=stream --set partitions=" + source.partitions().size());
    }

    /** Adds partitions if it has fewer. */
    void grow(StreamInfo source, int count) {
        if (existing(source).partitions().size() < count) {
            ObjectNode options = source.definition().deepCopy();
            put(options.removeAll().put("partitions", count), true, "--set partitions=" + count + " --force");
        }
    }

    private void put(ObjectNode options, boolean force, String flags) {
        try {
            api.put(name, options, force);
        } catch (SluiceException e) {
            throw e.code() != ErrorCode.FORBIDDEN
                    ? e
                    : new ConnectorProblem("the mirror cannot define the target's stream: give its"
                            + " API key the permission manage:" + api.address(name) + ", or run `sluice queue put "
                            + api.address(name)
                            + " " + flags + "` there (" + e.reason() + ")");
        }
    }

    private StreamInfo existing(StreamInfo source) {
        StreamInfo info = describe(source);
        if (info == null) {
            throw new SluiceException(ErrorCode.UNAVAILABLE, "the target's stream was deleted");
        }
        return info;
    }

    /**
     * Throws unless the stream has all messages of one position, and no more than those of another.
     *
     * @param arrived an earlier or the same position, whose messages this call awaits for a while
     * @return the stream as it was checked
     */
    StreamInfo require(StreamInfo source, StreamPosition arrived, StreamPosition current) throws InterruptedException {
        long startNs = System.nanoTime();
        while (true) {
            StreamInfo info = existing(source);
            long missingCount = 0;
            for (int partition = 0; partition < Math.max(info.partitions().size(), current.count()); partition++) {
                long count = partition < info.partitions().size()
                        ? info.range(partition).next() - 1
                        : 0;
                if (count > writtenCount(current, partition)) {
                    throw new ConnectorProblem(
                            "the target has messages that this mirror did not write. If producers have moved there,"
                                    + " or mirrors form a loop, remove this mirror. Otherwise delete the"
                                    + " target's stream to copy it again");
                }
                missingCount += Math.max(0, writtenCount(arrived, partition) - count);
            }
            if (missingCount == 0) {
                return info;
            } else if (System.nanoTime() - startNs > MAX_FORWARDING_NS) {
                throw new ConnectorProblem(
                        "the target lacks " + missingCount + " messages that the mirror wrote. Unless they still wait"
                                + " for a shard, the target's stream was recreated: delete it to copy it again");
            }
            Thread.sleep(RETRY_MS);
        }
    }

    private static long writtenCount(StreamPosition position, int partition) {
        return partition < position.count() ? position.of(partition).writtenCount() : 0;
    }
}
