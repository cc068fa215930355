package io.sluice.connect.mirror;

import io.sluice.client.Checkpoint;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.SluiceClient;
import io.sluice.client.SluiceException;
import io.sluice.client.Transaction;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageBounds;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.PulsarSchemas;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Commits the messages and the position of one stream at the target. <em>Confined to:</em> the copier's thread.
 */
final class StreamWriter implements AutoCloseable {
    private static final String OFFSET_HEADER = "sluice-source-offset";
    private static final String TIME_HEADER = "sluice-source-time";
    private static final long THROTTLED_PAUSE_MS = 100;
    private static final long PEEK_WAIT_MS = 5_000;

    private final MirrorRun run;
    private final TargetStream target;
    private final Checkpoint checkpoint;

    /** Consecutive messages of one partition; at least one. */
    record Part(int partition, List<Delivery> messages) {
        Delivery last() {
            return messages.get(messages.size() - 1);
        }
    }

    /** Takes the stream's checkpoint, which fences any other instance. */
    StreamWriter(MirrorRun run, TargetStream target) throws InterruptedException {
        SluiceClient client = run.target();
        Mirror mirror = run.mirror();
        String id = checkpointId(mirror, target.name());
        var unused = Checkpoint.createIfGone(client, mirror.positions(), id);
        this.run = run;
        this.target = target;
        this.checkpoint = Checkpoint.open(client, mirror.positions(), id);
    }

    private static String checkpointId(Mirror mirror, String stream) {
        // A checkpoint's id has at most 64 characters, and a stream's name may have more.
        UUID hash = UUID.nameUUIDFromBytes(stream.getBytes(StandardCharsets.UTF_8));
        return mirror.name() + "." + HexFormat.of().toHexDigits(hash.getLeastSignificantBits());
    }

    /** Reads a stream's position without taking its checkpoint from a running mirror. Returns null if none arrives. */
    static @Nullable StreamPosition peek(SluiceClient client, Mirror mirror, String stream) {
        ConsumerOptions options = ConsumerOptions.DEFAULT.withFilter(checkpointId(mirror, stream));
        Delivery stored = new PartitionProbe(client, mirror.positions()).first(options, PEEK_WAIT_MS);
        // The checkpoint puts a token and a space before its value.
        String value =
                stored == null ? "" : new String(stored.body(), StandardCharsets.UTF_8).replaceFirst("^\\S* ?", "");
        return value.isEmpty() ? null : StreamPosition.parse(value);
    }

    /** Returns null if the copy has not begun. */
    @Nullable
    StreamPosition stored() {
        return checkpoint.value().isEmpty() ? null : StreamPosition.parse(checkpoint.value());
    }

    /** @param position null to begin again */
    void store(@Nullable StreamPosition position) throws InterruptedException {
        commit(List.of(), position == null ? "" : position.toString(), false);
    }

    /**
     * Publishes the messages and stores the position, or does neither. After a refusal for a size or a quota, the
     * writer stays usable.
     */
    void write(List<Part> parts, StreamPosition position) throws InterruptedException {
        try {
            commit(parts, position.toString(), true);
        } catch (SluiceException e) {
            if (e.code() != ErrorCode.TOO_LARGE
                    || parts.size() > 1
                    || parts.get(0).messages().size() > 1) {
                throw e;
            }
            // With the same limits at both sites, the largest messages have no room for further headers.
            commit(parts, position.toString(), false);
        }
    }

    private void commit(List<Part> parts, String value, boolean withHeaders) throws InterruptedException {
        run.requireSameSource();
        while (true) {
            try {
                checkpoint.commit(transaction(parts, withHeaders), value);
                checkpoint.await();
                return;
            } catch (IllegalArgumentException e) {
                throw new SluiceException(ErrorCode.TOO_LARGE, "at the target: " + e.getMessage());
            } catch (SluiceException e) {
                if (e.code() != ErrorCode.THROTTLED) {
                    throw new SluiceException(e.code(), "at the target: " + e.reason());
                }
                Thread.sleep(THROTTLED_PAUSE_MS);
            }
        }
    }

    /** Returns when the target has the schemas of the messages. */
    private Transaction transaction(List<Part> parts, boolean withHeaders) throws InterruptedException {
        Transaction transaction = run.target().transaction();
        Set<Long> schemas = new HashSet<>();
        for (Part part : parts) {
            String address = target.api().address(target.name(), part.partition());
            for (Delivery each : part.messages()) {
                Message copy = copy(each, withHeaders);
                PulsarSchemas.versionIn(copy.origin()).ifPresent(schemas::add);
                transaction.publish(address, copy);
            }
        }
        run.schemas().await(schemas);
        return transaction;
    }

    private static Message copy(Delivery delivery, boolean withHeaders) {
        // A stream of dead letters stores their reasons as headers, which toMessage removes.
        Message plain = delivery.toMessage().withHeaders(delivery.headers());
        Map<String, String> headers = new LinkedHashMap<>(plain.headers());
        headers.put(OFFSET_HEADER, Long.toString(delivery.offset()));
        headers.put(TIME_HEADER, Long.toString(delivery.timestampMs()));
        Message marked = plain.withHeaders(headers);
        MessageBounds bounds = plain.origin() == null ? MessageBounds.NARROW : MessageBounds.WIDE;
        return withHeaders && MessageWriter.problem(marked, bounds) == null ? marked : plain;
    }

    @Override
    public void close() {
        checkpoint.close();
    }
}
