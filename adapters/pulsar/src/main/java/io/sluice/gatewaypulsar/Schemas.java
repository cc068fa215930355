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
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Registers and finds the schemas of one client's topics. Their compatibility is not checked. <em>Confined to:</em> the
 * connection's event loop.
 */
final class Schemas {
    private final PulsarLink link;
    private final Topics topics;

    Schemas(PulsarLink link, Topics topics) {
        this.link = link;
        this.topics = topics;
    }

    /** Completes with the version when consumers can find the schema. That is empty for plain bytes. */
    Future<byte[]> register(TopicName name, @Nullable Schema schema) {
        if (schema == null || !schema.needsStorage()) {
            return Future.succeededFuture(schema == null ? new byte[0] : schema.version());
        }
        byte[] version = schema.version();
        QueueView stream = topics.queue(name.address());
        if (stream == null) {
            throw topics.missing("there is no stream " + name.address());
        }
        QueueView store = topics.queue(SchemaStore.queueOf(name.address()));
        StoredSchemas.Key key = new StoredSchemas.Key(
                store == null ? stream.queueId() : store.queueId(),
                name.address().queue(),
                ByteBuffer.wrap(version).getLong());
        return link.loop
                .schemas
                .write(key, link.gateway.nowMs(), () -> {
                    if (store != null) {
                        reportIfChanged(name, version);
                    }
                    return new SchemaStore(link, name.address()).write(schema).mapEmpty();
                })
                .onSuccess(stored -> {
                    if (store == null) {
                        rekey(key, name);
                    }
                })
                .map(version)
                .recover(cause -> Future.failedFuture(explain(cause)));
    }

    /** Pulsar would check a schema against the topic's latest one. The producer does not wait for this read. */
    private void reportIfChanged(TopicName name, byte[] version) {
        new SchemaStore(link, name.address()).read(new byte[0]).onSuccess(latest -> {
            if (latest.isPresent() && !Arrays.equals(latest.get().version(), version)) {
                FieldSettings.PRODUCER.report(link, "compatibility check of a changed schema", name);
            }
        });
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

    /** Remembers the write under the id of the queue that it has created, so that it is repeated after a deletion. */
    private void rekey(StoredSchemas.Key key, TopicName name) {
        QueueView store = topics.queue(SchemaStore.queueOf(name.address()));
        link.loop.schemas.forget(key);
        if (store != null) {
            StoredSchemas.Key lasting = new StoredSchemas.Key(store.queueId(), key.stream(), key.version());
            link.loop.schemas.write(lasting, link.gateway.nowMs(), Future::succeededFuture);
        }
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
        Schema plain = Schema.ofVersion(version);
        boolean mayBeStored =
                (version.length == 0 ? topics.queue(name.address()) != null : version.length == Long.BYTES)
                        && topics.queue(SchemaStore.queueOf(name.address())) != null;
        Future<Optional<Schema>> found = plain == null && mayBeStored
                ? new SchemaStore(link, name.address()).read(version)
                : Future.succeededFuture(Optional.ofNullable(plain));
        return found.map(schema -> Reply.schema(
                requestId,
                name.local(),
                schema.orElseThrow(() -> topics.missing("topic " + name + " has no such schema"))));
    }
}
