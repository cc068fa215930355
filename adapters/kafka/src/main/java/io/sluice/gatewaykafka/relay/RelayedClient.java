package io.sluice.gatewaykafka.relay;

import io.sluice.gateway.spi.InputScheduler;
import io.sluice.gateway.spi.LinkTraits;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.session.AdapterClient;
import io.sluice.gateway.spi.session.AdapterSession;
import io.sluice.gatewaykafka.link.BodyPieces;
import io.sluice.gatewaykafka.link.ConnectionHold;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaNode;
import io.sluice.gatewaykafka.link.RecordSender;
import io.sluice.gatewaykafka.link.RequestCosts;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.TextHeap;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.TenantView;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * Stands for a client of another node during one request, with an internal connection that has its permissions.
 * <em>Confined to:</em> one event loop.
 */
final class RelayedClient implements KafkaClient, AdapterClient {
    private static final LinkTraits TRAITS =
            LinkTraits.of("kafka", Trait.CLOSES_WHEN_SENT_AWAY, Trait.INTERNAL).withHeap(1_500, 0, 0);

    /** The heap of a permission beside its characters, as a text and compiled. */
    private static final int PERMISSION_BYTES = 300;

    private final KafkaNode node;
    private final LoopServices services;
    private final RelayedRequest request;
    private final ConnectionHold hold;
    private final GroupRelay.Events events;
    private final AdapterSession gateway;
    private final InputScheduler.Share share;
    private final Map<Class<?>, Object> states = new IdentityHashMap<>(1);
    private final List<Runnable> closeTasks = new ArrayList<>(1);

    RelayedClient(
            KafkaNode node,
            LoopServices services,
            RelayedRequest request,
            ConnectionHold hold,
            GroupRelay.Events events) {
        this.node = node;
        this.services = services;
        this.request = request;
        this.hold = hold;
        this.events = events;
        this.gateway = new AdapterSession(services, services.peer(request.host()), TRAITS, this);
        this.share = services.inputScheduler().share(gateway.peer.memory());
    }

    /** False if this node serves no clients now, or not this tenant. */
    boolean logIn() {
        gateway.core.open(
                new Login(request.login(), request.clientId(), /* silenceMs= */ 0, /* features= */ 0, new byte[0]));
        if (gateway.isLoggedIn()) {
            request.login().permissions().forEach(text -> heap().add(PERMISSION_BYTES + 2L * TextHeap.bytes(text)));
        }
        return gateway.isLoggedIn();
    }

    /** Runs the task when fair queuing admits the tenant, unless the connection ends before that. */
    void inTurn(Runnable task) {
        if (gateway.hasEnded()) {
            return;
        }
        if (share.admits()) {
            long startNs = services.timers().nowNs();
            task.run();
            share.served(
                    1,
                    request.body().length
                            + RequestCosts.timedBytes(services.timers().nowNs() - startNs));
        } else {
            share.continueLater(() -> inTurn(task));
        }
    }

    @Override
    public void close() {
        if (!gateway.hasEnded()) {
            gateway.end();
            gateway.atEndOfTurn(gateway.core::closed);
            closeTasks.forEach(Runnable::run);
        }
    }

    @Override
    public void refused(ErrorCode code, String reason) {
        close();
    }

    @Override
    public void sentAway(ErrorCode code, String reason) {
        close();
    }

    @Override
    public KafkaNode node() {
        return node;
    }

    @Override
    public LoopServices services() {
        return services;
    }

    @Override
    public AdapterSession gateway() {
        return gateway;
    }

    @Override
    public Peer peer() {
        return gateway.peer;
    }

    @Override
    public Principal principal() {
        return Objects.requireNonNull(gateway.core.principal());
    }

    @Override
    public TenantView tenant() {
        TenantView now = node.directory().tenant(principal().tenantId());
        return now == null ? TenantView.gone(principal()) : now;
    }

    @Override
    public String group() {
        return request.group();
    }

    @Override
    public String clientId() {
        return request.clientId();
    }

    @Override
    public <T> T state(Class<T> type, Function<KafkaClient, T> make) {
        return type.cast(states.computeIfAbsent(type, absent -> make.apply(this)));
    }

    @Override
    public void onClose(Runnable task) {
        if (gateway.hasEnded()) {
            gateway.atEndOfTurn(task);
        } else {
            closeTasks.add(task);
        }
    }

    @Override
    public void pause(boolean on) {
        // No further request follows.
    }

    @Override
    public ConnectionHold hold() {
        return hold;
    }

    @Override
    public String software() {
        return "";
    }

    @Override
    public void sendsRecords(RecordSender sender) {
        throw new IllegalStateException("records are not relayed");
    }

    @Override
    public void readBody(BodyPieces pieces) {
        throw new IllegalStateException("records are not relayed");
    }

    @Override
    public int maxFrameBytes() {
        return request.body().length;
    }

    @Override
    public void worked(int bytes) {
        share.admitAnyway();
        share.served(0, bytes);
    }

    @Override
    public void report(String text) {
        events.report(request.login().tenant(), clientId().isEmpty() ? request.host() : clientId(), text);
    }

    @Override
    public void disconnect(String reason) {
        report(reason);
        close();
    }
}
