package io.sluice.gatewaypulsar;

import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.AdapterSession;
import io.sluice.gateway.spi.session.DeferredPublisher;
import io.sluice.gatewaypulsar.wire.Fields;
import io.sluice.gatewaypulsar.wire.Malformed;
import io.sluice.gatewaypulsar.wire.Schema;
import io.sluice.protocol.ClientDeclaration;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.PulsarSchemas;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.Receive;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import it.unimi.dsi.fastutil.longs.LongOpenHashSet;
import it.unimi.dsi.fastutil.longs.LongSet;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The schemas of a queue group. They are the values of the state queue {@link #QUEUE}, under their versions in
 * hexadecimal. A link's copies have the keys {@code link/ID.VERSION}. Format 6 has the keys {@code STREAM.VERSION} and
 * {@code STREAM.latest} instead, in which a stream's dots are colons. These layouts are part of the format.
 * <em>Confined to:</em> one event loop.
 */
record SchemaStore(InternalClient client, String group) {
    static final String QUEUE = PulsarSchemas.QUEUE;

    private static final String LATEST = "latest";

    /** A subscription reads only its key, but cannot tell that it is missing. After this time, a scan decides. */
    private static final int SCAN_AFTER_MS = 100;

    QueueAddress address() {
        return new QueueAddress(group, QUEUE);
    }

    /** Returns null while the queue is missing. */
    @Nullable
    QueueView view() {
        return client.loop().node.directory().queue(client.tenantId(), address());
    }

    /** Returns the tenant's stores that exist, beginning with this one. */
    List<SchemaStore> withOthers() {
        TenantView tenant = client.loop().node.directory().tenant(client.tenantId());
        List<SchemaStore> stores = new ArrayList<>();
        for (GroupView each :
                tenant == null ? List.<GroupView>of() : tenant.groups().values()) {
            QueueView queue = each.queues().get(QUEUE);
            if (queue != null && queue.options().get(QueueOption.FORM) == GroupForm.STATE) {
                stores.add(each.name().equals(group) ? 0 : stores.size(), new SchemaStore(client, each.name()));
            }
        }
        return stores;
    }

    /** Creates the queue if it is missing. */
    Future<QueueView> create() {
        QueueView present = view();
        if (present != null) {
            return Future.succeededFuture(present);
        }
        QueueAdmin.Settings settings = new QueueAdmin.Settings(
                Map.of(
                        QueueOption.FORM.label(),
                        GroupForm.STATE.label(),
                        QueueOption.MAX_MESSAGES.label(),
                        PulsarSchemas.MAX_COUNT),
                Map.of(ClientDeclaration.PULSAR_MARK, "schemas"));
        return client.run(address(), session -> new QueueChanges(client.loop(), session).create(address(), settings))
                .map(verdict -> {
                    QueueView created = view();
                    if (created == null) {
                        throw verdict instanceof Verdict.Refused refused
                                ? Refusal.of(refused)
                                : Refusal.of(ErrorCode.UNAVAILABLE, "queue " + address() + " was deleted: try again");
                    }
                    return created;
                });
    }

    /** Stores the schema of a stream's messages, unless this event loop has done so lately. */
    Future<Void> write(String stream, Schema schema) {
        String version = HexFormat.of().formatHex(schema.version());
        List<String> keys = client.loop().schemas.hasHistories()
                ? List.of(version)
                : List.of(prefixOf(stream) + version, prefixOf(stream) + LATEST);
        return write(keys, schema);
    }

    /** Stores a schema that a link copies. */
    Future<Void> writeOfLink(long linkId, Schema schema) {
        return write(List.of(prefixOfLink(linkId) + HexFormat.of().formatHex(schema.version())), schema);
    }

    private Future<Void> write(List<String> keys, Schema schema) {
        return create().compose(queue -> client.loop()
                .schemas
                .writes
                .get(
                        List.of(queue.queueId(), keys.getFirst()),
                        () -> client.run(address(), session -> publish(session, keys, schema))));
    }

    private Future<Void> publish(AdapterSession session, List<String> keys, Schema schema) {
        DeferredPublisher publisher = new DeferredPublisher(session, () -> {});
        Message value = Message.of(schema.write("").toBytes());
        return Future.all(keys.stream()
                        .map(key -> publisher.publish(address(), MessageWriter.toBuffer(value.withKey(key)), true))
                        .toList())
                .mapEmpty();
    }

    /** Finds a version here, or in the tenant's other queue groups, from which its message may have come. */
    Future<Optional<Schema>> find(long version) {
        String hex = HexFormat.of().toHexDigits(version);
        Future<Optional<Schema>> found = Future.succeededFuture(Schema.ofType(version));
        for (SchemaStore store : withOthers()) {
            found = found.compose(earlier -> earlier.isPresent()
                    ? Future.succeededFuture(earlier)
                    : store.read("#." + hex, key -> key.equals(hex) || key.endsWith("." + hex))
                            .map(value -> value.filter(schema -> schema.id() == version)));
        }
        return found;
    }

    /** Finds the schema that format 6 has stored last for a stream of this name. */
    Future<Optional<Schema>> latestOfFormat6(String stream) {
        String key = prefixOf(stream) + LATEST;
        return view() == null ? Future.succeededFuture(Optional.empty()) : read(key, key::equals);
    }

    /** Lists the versions that format 6 has stored for a stream of this name. */
    Future<LongSet> versionsOfFormat6(String stream) {
        return versionsUnder(prefixOf(stream));
    }

    /** Lists the versions that a link has copied. The caller may change the set. */
    Future<LongSet> versionsOfLink(long linkId) {
        return versionsUnder(prefixOfLink(linkId));
    }

    private Future<LongSet> versionsUnder(String prefix) {
        LongSet versions = new LongOpenHashSet();
        Predicate<ByteBuffer> collect = message -> {
            if (MessageFormat.key(message, message.position()).startsWith(prefix)) {
                valueOf(message).ifPresent(schema -> versions.add(schema.id()));
            }
            return false;
        };
        return view() == null
                ? Future.succeededFuture(versions)
                : client.run(address(), session -> scan(session, 0, collect)).map(versions);
    }

    /** Explains a refused write, whose code is the same for the queue's bounds as for the tenant's quotas. */
    Future<Boolean> isMissingOrFull() {
        QueueView queue = view();
        if (queue == null || queue.options().maxBytes() > 0) {
            return Future.succeededFuture(true);
        }
        long bound = queue.options().maxMessages();
        long[] count = {0};
        Predicate<ByteBuffer> counting = message -> {
            count[0]++;
            return false;
        };
        return client.run(address(), session -> scan(session, 0, counting)).map(done -> bound > 0 && count[0] >= bound);
    }

    static String prefixOfLink(long linkId) {
        return "link/" + linkId + ".";
    }

    private static String prefixOf(String stream) {
        return stream.replace('.', ':') + ".";
    }

    private Future<Optional<Schema>> read(String filter, Predicate<String> isKey) {
        return client.run(address(), session -> {
            Promise<Optional<Schema>> found = Promise.promise();
            session.subscribe(
                            address().toString(),
                            SubscriptionSpec.NONE.withFilter(filter),
                            /* prefetchCount= */ 1,
                            /* prefetchBytes= */ 0)
                    .onSuccess(
                            consumer -> consumer.listen(run -> found.tryComplete(valueOf(run.messages())), why -> {}))
                    .eventually(() -> client.loop().after(SCAN_AFTER_MS))
                    .transform(waited -> found.future().isComplete()
                            ? found.future()
                            : scan(session, 0, message -> isKey.test(MessageFormat.key(message, message.position()))))
                    .onComplete(found::tryComplete, found::tryFail);
            return found.future();
        });
    }

    /** Completes with the value of the first message that passes the test. */
    private Future<Optional<Schema>> scan(AdapterSession session, long after, Predicate<ByteBuffer> isWanted) {
        return session.requests
                .ask(core -> core.browse(address().toString(), after, Receive.MAX_MESSAGES, ""))
                .compose(page -> {
                    for (var item : page.items()) {
                        if (isWanted.test(item.message())) {
                            return Future.succeededFuture(valueOf(item.message()));
                        }
                    }
                    return page.next() == 0
                            ? Future.succeededFuture(Optional.empty())
                            : scan(session, page.next(), isWanted);
                });
    }

    private static Optional<Schema> valueOf(ByteBuffer message) {
        try {
            return Optional.ofNullable(Schema.read(Fields.of(MessageReader.body(message, message.position()))));
        } catch (Malformed foreign) {
            return Optional.empty();
        }
    }
}
