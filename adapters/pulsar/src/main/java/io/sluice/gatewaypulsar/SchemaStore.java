package io.sluice.gatewaypulsar;

import io.sluice.gateway.spi.LinkTraits;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.AdapterClient;
import io.sluice.gateway.spi.session.AdapterSession;
import io.sluice.gateway.spi.session.DeferredPublisher;
import io.sluice.gatewaypulsar.wire.Fields;
import io.sluice.gatewaypulsar.wire.Malformed;
import io.sluice.gatewaypulsar.wire.Schema;
import io.sluice.protocol.ClientDeclaration;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One read or write of the schemas of a queue group. They are the values of the state queue {@link #QUEUE}, under the
 * keys {@code STREAM.VERSION} and {@code STREAM.latest}. A stream's dots are colons there. This layout is part of the
 * format.
 *
 * <p>It uses a connection of the node, since a client has only the permissions for its topics. The caller checks those.
 * <em>Confined to:</em> one event loop.
 */
final class SchemaStore implements AdapterClient {
    static final String QUEUE = "pulsar.schemas";

    private static final long MAX_KEYS = 10_000;
    private static final String LATEST = "latest";
    private static final int WRITE_WAIT_MS = 25_000;

    /** A subscription cannot tell that a key is missing, so a read gives up after a time. */
    private static final int VERSION_WAIT_MS = 20_000;

    private static final int LATEST_WAIT_MS = 2_000;

    private static final LinkTraits TRAITS = LinkTraits.of(
                    PulsarProtocol.NAME, Trait.CLOSES_WHEN_SENT_AWAY, Trait.INTERNAL)
            .withHeap(2_000, 0, 0);

    private final PulsarLoop loop;
    private final AdapterSession session;
    private final QueueAddress queue;
    private final String keyPrefix;
    private final Promise<Optional<Schema>> outcome = Promise.promise();

    /** @param stream the whole stream of a topic */
    SchemaStore(PulsarLink link, QueueAddress stream) {
        this.loop = link.loop;
        this.queue = queueOf(stream);
        this.keyPrefix = stream.queue().replace('.', ':') + ".";
        this.session = new AdapterSession(loop.services, loop.services.peer(link.wire.remoteHost()), TRAITS, this);
        Principal client = link.principal();
        List<String> permissions = List.of("publish:" + queue, "consume:" + queue, "manage:" + queue);
        session.core.open(
                Login.of(new Credential.Vouched(client.tenantId(), client.tenant(), client.keyName(), permissions), 0));
        outcome.future().onComplete(ended -> session.atEndOfTurn(this::close));
    }

    static QueueAddress queueOf(QueueAddress stream) {
        return new QueueAddress(stream.group(), QUEUE);
    }

    /** Stores the schema as a version and as the latest one. Creates the queue if it is missing. */
    Future<Optional<Schema>> write(Schema schema) {
        if (session.isLoggedIn()) {
            Map<String, Object> options = Map.of(
                    QueueOption.FORM.label(), GroupForm.STATE.label(), QueueOption.MAX_MESSAGES.label(), MAX_KEYS);
            new QueueChanges(loop, session)
                    .create(queue, new QueueAdmin.Settings(options, Map.of(ClientDeclaration.PULSAR_MARK, "schemas")))
                    .compose(verdict ->
                            verdict instanceof Verdict.Refused refused && refused.code() != ErrorCode.ALREADY_EXISTS
                                    ? Future.failedFuture(Refusal.of(refused))
                                    : publish(schema))
                    .onSuccess(stored -> outcome.tryComplete(Optional.of(schema)))
                    .onFailure(outcome::tryFail);
        }
        return within(WRITE_WAIT_MS, () -> refused(ErrorCode.UNAVAILABLE, "the schema is not stored yet: try again"));
    }

    private Future<?> publish(Schema schema) {
        DeferredPublisher publisher = new DeferredPublisher(session, () -> {});
        Message value = Message.of(schema.write("").toBytes());
        return Future.all(Stream.of(HexFormat.of().formatHex(schema.version()), LATEST)
                .map(key -> publisher.publish(queue, MessageWriter.toBuffer(value.withKey(keyPrefix + key)), true))
                .toList());
    }

    /** @param version empty for the latest */
    Future<Optional<Schema>> read(byte[] version) {
        String key = keyPrefix + (version.length == 0 ? LATEST : HexFormat.of().formatHex(version));
        if (session.isLoggedIn()) {
            session.subscribe(
                            queue.toString(),
                            SubscriptionSpec.NONE.withFilter(key),
                            /* prefetchCount= */ 1,
                            /* prefetchBytes= */ 0)
                    .onFailure(outcome::tryFail)
                    .onSuccess(consumer -> {
                        consumer.listen(run -> found(run.messages()), outcome::tryFail);
                        if (version.length == 0) {
                            session.after(LATEST_WAIT_MS, () -> outcome.tryComplete(Optional.empty()));
                        }
                    });
        }
        return within(
                VERSION_WAIT_MS,
                () -> refused(
                        ErrorCode.UNAVAILABLE,
                        "queue " + queue + " has not delivered the message key " + key
                                + ": if it was removed, start a producer with that schema, 10 minutes after a purge"));
    }

    private void found(ByteBuffer messages) {
        try {
            outcome.tryComplete(
                    Optional.ofNullable(Schema.read(Fields.of(MessageReader.body(messages, messages.position())))));
        } catch (Malformed foreign) {
            outcome.tryComplete(Optional.empty());
        }
    }

    /** In short steps, since a timer keeps the session and its schema in memory. */
    private Future<Optional<Schema>> within(int waitMs, Runnable tooLate) {
        if (waitMs <= 0) {
            tooLate.run();
        } else if (!outcome.future().isComplete()) {
            session.after(1_000, () -> within(waitMs - 1_000, tooLate));
        }
        return outcome.future();
    }

    @Override
    public void refused(ErrorCode code, String reason) {
        outcome.tryFail(Refusal.of(code, reason));
    }

    @Override
    public void sentAway(ErrorCode code, String reason) {
        refused(ErrorCode.UNAVAILABLE, reason);
    }

    @Override
    public void close() {
        if (!session.hasEnded()) {
            if (session.isLoggedIn()) {
                loop.control.forget(session);
            }
            session.end();
            session.core.leaving();
            session.atEndOfTurn(session.core::closed);
            refused(ErrorCode.UNAVAILABLE, "the node has ended its use of the schemas: try again");
        }
    }
}
