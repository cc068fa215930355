package io.sluice.gatewaypulsar;

import io.sluice.gateway.spi.Refusal;
import io.sluice.gatewaypulsar.wire.Declined;
import io.sluice.gatewaypulsar.wire.Fields;
import io.sluice.gatewaypulsar.wire.Reply;
import io.sluice.gatewaypulsar.wire.Schema;
import io.sluice.gatewaypulsar.wire.ServerError;
import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.api.QueueView;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks, registers and finds the schemas of one client's topics. <em>Confined to:</em> the connection's event loop. */
final class Schemas {
    /** The name of the report in the table of settings. */
    private static final String UNENFORCED = "incompatible schema";

    /** How often a registration begins again because another client has changed the topic. */
    private static final int MAX_CONFLICTS = 20;

    /** For how long a producer that cannot be refused waits for its topic to list its schema. */
    private static final int LISTING_WAIT_MS = 500;

    private final PulsarLink link;
    private final Topics topics;
    private final LoopSchemas shared;

    Schemas(PulsarLink link, Topics topics) {
        this.link = link;
        this.topics = topics;
        this.shared = link.loop.schemas;
    }

    private SchemaHistory historyOf(TopicName name) {
        QueueView stream = topics.queue(name.address());
        if (stream == null) {
            throw topics.missing("there is no stream " + name.address());
        }
        return new SchemaHistory(InternalClient.of(link.loop, link.gateway), name.address(), stream);
    }

    /** Returns false for a tenant of format 6 that has set no strategy. Its clients get only reports. */
    private boolean isStrict(SchemaHistory history) {
        return shared.hasHistories()
                && (history.strategy().isPresent()
                        || !shared.predatesHistories(history.client().tenantId()));
    }

    /** Completes with the version of a producer's schema when consumers can find it. That is empty for plain bytes. */
    Future<byte[]> register(TopicName name, @Nullable Schema schema) {
        if (schema == null) {
            return Future.succeededFuture(new byte[0]);
        }
        SchemaHistory history = historyOf(name);
        Future<?> registered;
        if (isStrict(history)) {
            registered = admit(name, schema, false, 0);
        } else {
            Future<?> recorded = store(history, schema).compose(stored -> listBriefly(name, schema));
            registered = schema.needsStorage() ? recorded : Future.succeededFuture();
        }
        return registered.map(schema.version()).recover(cause -> Future.failedFuture(explain(cause)));
    }

    /** The listing needs the control shard. It continues in the background, and its outcome is ignored. */
    private Future<?> listBriefly(TopicName name, Schema schema) {
        Future<Void> listed =
                shared.hasHistories() ? admit(name, schema, false, 0).otherwiseEmpty() : Future.succeededFuture();
        return listed.isComplete() ? listed : Future.any(listed, link.loop.after(LISTING_WAIT_MS));
    }

    /** Completes when a consumer with this schema may subscribe. */
    Future<Void> checkConsumer(TopicName name, @Nullable Schema schema) {
        if (schema == null || schema.isAutoConsume() || !shared.hasHistories()) {
            return Future.succeededFuture();
        }
        Future<Void> admitted = admit(name, schema, true, 0);
        return isStrict(historyOf(name)) ? admitted : Future.succeededFuture();
    }

    private Future<Void> admit(TopicName name, Schema schema, boolean consumes, int conflictCount) {
        SchemaHistory history = historyOf(name);
        return history.versions()
                .compose(versions -> consumes
                        ? admitConsumer(name, history, versions, schema)
                        : admitProducer(name, history, versions, schema))
                .compose(done -> {
                    if (!done && conflictCount == MAX_CONFLICTS) {
                        throw Refusal.of(ErrorCode.UNAVAILABLE, "other clients keep changing the topic: try again");
                    }
                    return done ? Future.succeededFuture() : admit(name, schema, consumes, conflictCount + 1);
                });
    }

    /** Completes with false if the topic has changed meanwhile. Of two racing schemas, only one passes that way. */
    private Future<Boolean> admitProducer(TopicName name, SchemaHistory history, List<Long> versions, Schema schema) {
        Long version = schema.id();
        if (history.labelled().contains(version)) {
            return store(history, schema).map(true);
        }
        SchemaStrategy strategy = history.strategy().orElse(SchemaStrategy.FULL);
        Future<String> problem;
        if (strategy == SchemaStrategy.ALWAYS_COMPATIBLE || versions.contains(version)) {
            problem = Future.succeededFuture("");
        } else if (strategy == SchemaStrategy.ALWAYS_INCOMPATIBLE && !versions.isEmpty()) {
            problem = Future.succeededFuture("the topic takes no further schema");
        } else {
            problem = shared.checks.problem(history.store(), schema, versions, strategy);
        }
        Future<Void> judged = problem.compose(found -> judge(name, history, FieldSettings.PRODUCER, found));
        if (!schema.needsStorage() && !isStrict(history)) {
            // In format 6, a schema with only a type never became the topic's latest one.
            return judged.map(true);
        }
        return judged.compose(accepted -> store(history, schema))
                .compose(stored -> history.replace(Stream.concat(versions.stream(), Stream.of(version))
                        .distinct()
                        .toList()));
    }

    /**
     * As in Pulsar, the first consumer of an unused topic gives it its schema. Other protocols and links fill a topic
     * without giving it one, so any consumer may read such a topic.
     */
    private Future<Boolean> admitConsumer(TopicName name, SchemaHistory history, List<Long> versions, Schema schema) {
        SchemaStrategy strategy = history.strategy().orElse(SchemaStrategy.FULL);
        if (strategy == SchemaStrategy.ALWAYS_COMPATIBLE || versions.isEmpty() && !isStrict(history)) {
            return Future.succeededFuture(true);
        } else if (versions.isEmpty()) {
            return history.isUsed()
                    .compose(used ->
                            used ? Future.succeededFuture(true) : admitProducer(name, history, versions, schema))
                    // A full quota must not keep a consumer out.
                    .recover(Refusal.on(ErrorCode.QUOTA_EXCEEDED, () -> Future.succeededFuture(true)));
        }
        return shared.checks
                .problem(history.store(), schema, versions, strategy.forConsumers())
                .compose(found -> judge(name, history, FieldSettings.SUBSCRIBE, found))
                .map(true);
    }

    private Future<Void> judge(TopicName name, SchemaHistory history, FieldSettings client, String problem) {
        if (!problem.isEmpty() && isStrict(history)) {
            throw new Declined(
                    ServerError.INCOMPATIBLE_SCHEMA,
                    "topic " + name.inPartition(-1) + " with the strategy "
                            + history.strategy().orElse(SchemaStrategy.FULL) + " refuses the schema: " + problem
                            + ". Correct the schema. For a deliberate change, delete the topic's schema or set its"
                            + " schemaCompatibilityStrategy, with Pulsar's admin API");
        } else if (!problem.isEmpty()) {
            client.report(link, UNENFORCED, name);
        }
        return Future.succeededFuture();
    }

    private static Future<Void> store(SchemaHistory history, Schema schema) {
        return schema.needsStorage()
                ? history.store().write(history.address().queue(), schema)
                : Future.succeededFuture();
    }

    /** The refusal of a quota speaks of a message, although the application has sent none. */
    private static Throwable explain(Throwable cause) {
        if (cause instanceof Refusal refusal
                && (refusal.code == ErrorCode.QUOTA_EXCEEDED || refusal.code == ErrorCode.TOO_LARGE)) {
            ServerError error =
                    refusal.code == ErrorCode.TOO_LARGE ? ServerError.NOT_ALLOWED : ServerError.PRODUCER_BLOCKED;
            return new Declined(error, "the schema cannot be stored: " + refusal.reason);
        }
        return cause;
    }

    /** Serves GET_OR_CREATE_SCHEMA. */
    Future<Reply> getOrCreate(long requestId, Fields request) {
        TopicName name = TopicName.parse(request.text(2));
        topics.requirePublish(name);
        return register(topics.get(name).name(), Schema.read(request.message(3)))
                .map(version -> Reply.schemaVersion(requestId, version));
    }

    /** Serves GET_SCHEMA. Clients take a missing topic for a missing schema. */
    Future<Reply> get(long requestId, Fields request) {
        TopicName name = TopicName.parse(request.text(2));
        topics.requireAny(name);
        byte[] version = request.bytes(3);
        Future<Optional<Schema>> found = switch (version.length) {
            case 0 -> latest(historyOf(name));
            case Long.BYTES -> ofMessage(name, ByteBuffer.wrap(version).getLong());
            default -> Future.succeededFuture(Optional.empty());
        };
        return found.map(schema -> Reply.schema(
                requestId,
                name.local(),
                schema.orElseThrow(() -> topics.missing("topic " + name + " has no such schema"))));
    }

    private static Future<Optional<Schema>> latest(SchemaHistory history) {
        List<Long> versions = history.labelled();
        if (!versions.isEmpty()) {
            return history.store().find(versions.getLast());
        }
        return history.mayBeOfFormat6()
                ? history.store().latestOfFormat6(history.address().queue())
                : Future.succeededFuture(Optional.empty());
    }

    /**
     * After {@code TopicNotFound}, Java decodes the message with the consumer's own schema, and may get wrong values.
     * So only the clients that got this response from format 6 still get it.
     */
    private Future<Optional<Schema>> ofMessage(TopicName name, long version) {
        InternalClient client = InternalClient.of(link.loop, link.gateway);
        SchemaStore store = new SchemaStore(client, name.address().group());
        Future<Optional<Schema>> lookup = store.find(version)
                .compose(own -> own.isPresent()
                        ? Future.succeededFuture(own)
                        : link.loop
                                .linkSchemas
                                .copyEarlier(client.tenantId(), version)
                                .compose(copied -> copied ? store.find(version) : Future.succeededFuture(own)));
        return lookup.map(found -> {
            if (found.isEmpty() && link.loop.node.directory().isCaughtUp()) {
                String reason = "no queue " + SchemaStore.QUEUE + " has the schema "
                        + HexFormat.of().toHexDigits(version)
                        + " of a message in " + name.address() + ". It was deleted, or not copied with the message:"
                        + " undelete that queue, or start a producer with the schema on any topic";
                link.report(reason);
                if (store.view() != null || !shared.predatesHistories(client.tenantId())) {
                    throw Declined.notAllowed(reason);
                }
            }
            return found;
        });
    }
}
