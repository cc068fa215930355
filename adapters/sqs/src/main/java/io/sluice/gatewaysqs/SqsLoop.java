package io.sluice.gatewaysqs;

import io.sluice.gateway.spi.LinkMeters;
import io.sluice.gateway.spi.LoopProtocol;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.gateway.spi.RequestReceiver;
import io.sluice.gateway.spi.Wire;
import io.sluice.gatewaysqs.signature.SignedHead;
import io.sluice.gatewaysqs.wire.Checked;
import io.sluice.gatewaysqs.wire.Fault;
import io.sluice.gatewaysqs.wire.Fault.Code;
import io.sluice.gatewaysqs.wire.WireProtocol;
import io.sluice.tenantmanager.api.AuthResult;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.vertx.core.http.HttpServerRequest;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Serves SQS on one event loop: finds out who sent a request, and which session serves it. */
final class SqsLoop implements LoopProtocol {
    private static final int IDLE_MS = 60_000;
    private static final int CHECK_MS = 10_000;

    final LoopServices services;
    final Directory directory;
    final LinkMeters meters;
    final String publicUrl;
    final BooleanSupplier encrypts;
    private final LongSupplier nowMs;
    private final Sending sending;
    private final QueueActions queues;
    private final QueueSetup setup;
    private final MoveTasks moves;
    /** By the id of the secret: when one of the two of a rotated key ends, only its own requests do. */
    private final Map<Long, KeySession> sessions = new HashMap<>();

    private boolean checking;

    SqsLoop(LoopServices services, SqsProtocol protocol) {
        QueueAdmin admin = protocol.admin;
        this.services = services;
        this.directory = protocol.directory;
        this.nowMs = protocol.nowMs;
        this.meters = services.meters("sqs");
        this.sending = new Sending(protocol.sequences);
        this.queues = new QueueActions(directory, admin, nowMs);
        this.setup = new QueueSetup(admin, queues);
        this.moves = new MoveTasks(admin);
        this.publicUrl = protocol.publicUrl;
        this.encrypts = protocol.encrypts;
    }

    @Override
    public void accept(Wire wire) {
        throw new IllegalStateException("there is no endpoint for sockets");
    }

    @Override
    public @Nullable RequestReceiver accept(HttpServerRequest request) {
        meters.framesIn().add(1);
        Reply reply = new Reply(
                request.response(),
                WireProtocol.of(request.headers()),
                meters,
                () -> services.abort(request),
                () -> services.outputProgress(request));
        Checked<SignedHead> head = SignedHead.read(
                request.method().name(), request.uri(), request.headers(), Instant.ofEpochMilli(nowMs.getAsLong()));
        Fault fault = head.fault() == null ? refuseKey(head.get()) : head.fault();
        if (fault != null) {
            reply.refuseUnread(fault);
            return null;
        }
        return new SignedRequest(this, request, reply, head.get());
    }

    /** Why no body that this key signed need be read, or null. */
    private @Nullable Fault refuseKey(SignedHead head) {
        if (directory.signingKey(head.accessKeyId()) != null) {
            return null;
        }
        // Perhaps this node does not know all keys yet.
        AuthResult result =
                directory.authenticate(new Credential.Signature(head.accessKeyId(), head.scope(), "", new byte[0]));
        return result instanceof AuthResult.Refused refused && refused.code().retryable()
                ? Fault.of(refused.code(), refused.message())
                : new Fault(Code.INVALID_CLIENT_TOKEN_ID, "The security token included in the request is invalid.");
    }

    /** The session of the key; the credential was found right. */
    KeySession session(Credential.Signature credential, long secretId, String remoteHost) {
        KeySession session = sessions.get(secretId);
        if (session == null || session.isOver()) {
            session = new KeySession(services, remoteHost);
            sessions.put(secretId, session);
            session.open(credential);
            checkLater();
        }
        return session;
    }

    void serve(SqsRequest request) {
        Fault away = request.session().unavailability();
        if (away != null) {
            request.reply().refuse(away);
            return;
        }
        switch (request.action()) {
            case SEND_MESSAGE -> sending.send(request);
            case SEND_MESSAGE_BATCH -> sending.sendBatch(request);
            case RECEIVE_MESSAGE -> Receiving.receive(request);
            case DELETE_MESSAGE -> Settling.settle(request, true);
            case DELETE_MESSAGE_BATCH -> Settling.settleBatch(request, true);
            case CHANGE_MESSAGE_VISIBILITY -> Settling.settle(request, false);
            case CHANGE_MESSAGE_VISIBILITY_BATCH -> Settling.settleBatch(request, false);
            case GET_QUEUE_URL -> queues.find(request);
            case CREATE_QUEUE -> queues.create(request);
            case DELETE_QUEUE -> queues.delete(request);
            case PURGE_QUEUE -> queues.purge(request);
            case LIST_QUEUES -> queues.list(request);
            case LIST_DEAD_LETTER_SOURCE_QUEUES -> queues.listSources(request);
            case GET_QUEUE_ATTRIBUTES -> setup.getAttributes(request);
            case SET_QUEUE_ATTRIBUTES -> setup.setAttributes(request);
            case LIST_QUEUE_TAGS -> setup.listTags(request);
            case TAG_QUEUE -> setup.tag(request);
            case UNTAG_QUEUE -> setup.untag(request);
            case ADD_PERMISSION -> setup.addPermission(request);
            case REMOVE_PERMISSION -> setup.removePermission(request);
            case START_MESSAGE_MOVE_TASK -> moves.start(request);
            case LIST_MESSAGE_MOVE_TASKS -> moves.list(request);
            case CANCEL_MESSAGE_MOVE_TASK -> moves.cancel(request);
        }
    }

    private void checkLater() {
        if (!checking && !sessions.isEmpty()) {
            checking = true;
            services.timers().after(CHECK_MS, this::check);
        }
    }

    private void check() {
        checking = false;
        long idleNs = services.timers().nowNs() - IDLE_MS * 1_000_000L;
        sessions.values().removeIf(session -> {
            if (session.isIdleSince(idleNs)) {
                session.leave();
            }
            return session.isOver();
        });
        checkLater();
    }
}
