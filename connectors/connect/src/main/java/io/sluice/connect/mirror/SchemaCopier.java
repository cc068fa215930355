package io.sluice.connect.mirror;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.client.Consumer;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.PublishRejectedException;
import io.sluice.client.SluiceClient;
import io.sluice.client.SluiceException;
import io.sluice.protocol.ClientDeclaration;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.PulsarSchemas;
import io.sluice.protocol.frame.Features;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the schemas of Pulsar's clients from the source's queue group to the target's, on a thread of its own. It
 * copies each version once in a run, so mirrors in both directions do not pass it back and forth. Safe for any thread.
 */
final class SchemaCopier implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SchemaCopier.class);

    /** A source that delivers no schema for so long does not have the missing one. */
    private static final long QUIET_NS = TimeUnit.SECONDS.toNanos(5);

    private static final long POLL_MS = 20;
    private static final long RETRY_MS = 1_000;
    private static final long FORMAT_RETRY_MS = 5_000;

    /** A feature that a node confirms from format 7 on. */
    private static final long FORMAT_7 = Features.WARNINGS;

    private static final int PREFETCH_COUNT = 16;
    private static final int MAX_VERSIONS = 100_000;

    private final Mirror mirror;
    private final SluiceClient source;
    private final SluiceClient target;
    private final BlockingQueue<Delivery> arrivals = new LinkedBlockingQueue<>();
    private final Thread thread;
    private final Set<String> copied = ConcurrentHashMap.newKeySet();

    /** The versions for which no message waits any longer. */
    private final Set<String> givenUp = ConcurrentHashMap.newKeySet();

    /** Why the target has refused the current schema. */
    private volatile @Nullable SluiceException refusal;

    private volatile long activeNs = System.nanoTime();
    private @Nullable Consumer consumer;

    SchemaCopier(Mirror mirror, SluiceClient source, SluiceClient target) {
        this.mirror = mirror;
        this.source = source;
        this.target = target;
        this.thread = new Thread(this::loop, "mirror-" + mirror.name() + "-schemas");
        thread.setDaemon(true);
    }

    /** Returns null if the source delivers its schemas, and else why it does not. */
    synchronized @Nullable SluiceException subscribe() {
        try {
            if (consumer == null || consumer.ended().isDone()) {
                ConsumerOptions options =
                        ConsumerOptions.DEFAULT.withPrefetch(PREFETCH_COUNT, 0).withCallbacksOnEventLoop(true);
                consumer = SourceStream.call(
                        () -> source.consumer(mirror.sourceApi().address(PulsarSchemas.QUEUE), options, arrivals::add));
            }
        } catch (SluiceException e) {
            return e;
        }
        if (thread.getState() == Thread.State.NEW) {
            thread.start();
        }
        return null;
    }

    /**
     * Returns when the target has these versions. Consumers of other protocols need no schema, so it only warns of one
     * that is missing, or that a permission or a quota keeps back. It throws after a refusal that passes.
     */
    void await(Set<Long> versions) throws InterruptedException {
        long sinceNs = System.nanoTime();
        for (long each : versions) {
            String version = HexFormat.of().toHexDigits(each);
            if (!copied.contains(version) && !givenUp.contains(version)) {
                await(version, sinceNs);
            }
        }
    }

    private void await(String version, long sinceNs) throws InterruptedException {
        SluiceException cause = subscribe();
        while (cause == null
                && !copied.contains(version)
                && Math.min(System.nanoTime() - sinceNs, System.nanoTime() - activeNs) < QUIET_NS) {
            Thread.sleep(POLL_MS);
            cause = refusal;
        }
        if (copied.contains(version)) {
            return;
        } else if (cause != null && cause.code().retryable()) {
            throw cause;
        }
        remember(givenUp, version);
        LOG.warn(
                "{}: Pulsar's consumers at the target lack the schema {}: {}. The mirror needs to consume {} at the"
                        + " source, and to create it and publish to it at a target of format version 7 or later",
                mirror.name(),
                version,
                cause == null ? "the source's queue group does not have it" : cause.reason(),
                PulsarSchemas.QUEUE);
    }

    private static void remember(Set<String> versions, String version) {
        if (versions.size() >= MAX_VERSIONS) {
            versions.clear();
        }
        versions.add(version);
    }

    private void loop() {
        try {
            Delivery schema = arrivals.take();
            awaitFormat7();
            while (true) {
                String version = schema.key().substring(schema.key().lastIndexOf('.') + 1);
                if (version.length() == 2 * Long.BYTES && schema.bodyBytes() > 0 && !copied.contains(version)) {
                    copy(schema, version);
                }
                activeNs = System.nanoTime();
                schema.ack();
                schema = arrivals.take();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * A node of format 6 finds only the keys that it has written for a stream. Once the queue exists, it waits long for
     * each other one. A connection keeps the features of its login, so only a new one shows that the format was raised.
     */
    private void awaitFormat7() throws InterruptedException {
        boolean isReady = target.hasFeatures(FORMAT_7);
        while (!isReady) {
            try (SluiceClient fresh = mirror.connectToTarget()) {
                isReady = fresh.hasFeatures(FORMAT_7);
                refusal = isReady ? null : new SluiceException(ErrorCode.FORBIDDEN, "the target runs an older format");
            } catch (SluiceException e) {
                refusal = new SluiceException(ErrorCode.FORBIDDEN, "the target's format is unknown: " + e.reason());
            }
            if (!isReady) {
                Thread.sleep(FORMAT_RETRY_MS);
            }
        }
    }

    private void copy(Delivery schema, String version) throws InterruptedException {
        while (true) {
            try {
                publishOrCreate(schema);
                remember(copied, version);
                refusal = null;
                return;
            } catch (SluiceException e) {
                if (e.code() == ErrorCode.TOO_LARGE) {
                    LOG.warn("{}: the schema {} is not copied: {}", mirror.name(), version, e.reason());
                    remember(givenUp, version);
                    return;
                }
                refusal = e;
                Thread.sleep(RETRY_MS);
            }
        }
    }

    private void publishOrCreate(Delivery schema) throws InterruptedException {
        try {
            publish(schema);
        } catch (SluiceException e) {
            if (e.code() != ErrorCode.NOT_FOUND) {
                throw e;
            }
            ObjectNode options = JsonNodeFactory.instance.objectNode();
            options.put("form", "state").put("maxMessages", PulsarSchemas.MAX_COUNT);
            options.putObject("labels").put(ClientDeclaration.PULSAR_MARK, "schemas");
            mirror.targetApi().put(PulsarSchemas.QUEUE, options, false);
            publish(schema);
        }
    }

    private void publish(Delivery schema) throws InterruptedException {
        try {
            target.transaction()
                    .publish(mirror.targetApi().address(PulsarSchemas.QUEUE), schema.toMessage())
                    .commit()
                    .get();
        } catch (IllegalArgumentException e) {
            throw new SluiceException(ErrorCode.TOO_LARGE, String.valueOf(e.getMessage()));
        } catch (ExecutionException e) {
            throw e.getCause() instanceof PublishRejectedException refused
                    ? new SluiceException(refused.code(), refused.reason())
                    : new SluiceException(ErrorCode.UNAVAILABLE, String.valueOf(e.getCause()));
        }
    }

    /** The consumer ends with its client. */
    @Override
    public void close() {
        thread.interrupt();
    }
}
