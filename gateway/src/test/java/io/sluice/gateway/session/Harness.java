package io.sluice.gateway.session;

import io.github.bucket4j.TimeMeter;
import io.sluice.config.SluiceConfig.GatewaySettings;
import io.sluice.gateway.api.FailedLogins;
import io.sluice.gateway.api.NodeEndpoints;
import io.sluice.gateway.memory.ClientMemory;
import io.sluice.gateway.session.node.ClientList;
import io.sluice.gateway.session.node.GatewayMeters;
import io.sluice.gateway.session.node.NodeServices;
import io.sluice.gateway.session.node.ResumeTokens;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.testkit.FakeLink;
import io.sluice.gateway.testkit.FakeRoutingGuard;
import io.sluice.gateway.testkit.FakeShards;
import io.sluice.gateway.testkit.FakeTenants;
import io.sluice.gateway.testkit.ManualLoop;
import io.sluice.gateway.testkit.NoMeters;
import io.sluice.gateway.testkit.TestClient;
import io.sluice.gateway.testkit.TestSettings;
import io.sluice.gateway.trace.MessageTracer;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.ProducerOpened;
import io.sluice.protocol.frame.Subscribe;
import io.sluice.protocol.frame.Subscribed;
import io.sluice.tenantmanager.admission.AdmissionControl;
import io.sluice.tenantmanager.admission.LocalTokenSource;
import io.sluice.tenantmanager.api.Admission;
import io.sluice.tenantmanager.api.Limits;
import java.util.List;
import java.util.Objects;
import java.util.Random;

/** One event loop of a gateway without sockets, with two tenants; and one of another node. */
public final class Harness {
    public static final long ACME = 1;
    public static final long BETA = 2;
    public static final long ACME_CREATED = 10 * ACME + FakeTenants.CREATED;

    public final ManualLoop time = new ManualLoop();
    public final FakeShards shards = new FakeShards(() -> time).withClock(time::nowNs);
    public final FakeTenants tenants = new FakeTenants().add(ACME, "acme").add(BETA, "beta");
    final GatewaySettings settings;
    final GatewayMeters meters = new GatewayMeters(new NoMeters());
    public final ClientList clients = new ClientList(() -> time.nowNs() / 1_000_000);
    private final Admission admission;
    public final ClientMemory memory;
    public final LoopContext loop;
    public final LoopContext elsewhere;
    String leaderEndpoint = "";

    public Harness() {
        this(64 << 20);
    }

    /** @param memoryBytes for what clients sent and for what they have not taken, half each */
    public Harness(long memoryBytes) {
        this(memoryBytes, TestSettings.plain());
    }

    Harness(long memoryBytes, GatewaySettings settings) {
        this.settings = settings;
        memory = ClientMemory.of(memoryBytes);
        this.admission = tenants;
        loop = loop("n1", 0);
        elsewhere = loop("n2", 1);
        tenants.onChange(loop::changed);
    }

    /** {@code acme} has this publish rate, and both tenants the gates of the real admission. */
    public Harness(Limits.Rate publishMessages) {
        settings = TestSettings.plain();
        memory = ClientMemory.of(64 << 20);
        tenants.limitPublish(ACME, publishMessages);
        AdmissionControl real = new AdmissionControl(tenants, new LocalTokenSource(new Clock()), new NoMeters());
        this.admission = real;
        loop = loop("n1", 0);
        elsewhere = loop("n2", 1);
        tenants.onChange(real::changed);
        tenants.onChange(loop::changed);
        tenants.onChange(elsewhere::changed);
    }

    /** In the bucket of {@code acme}, where it has a publish rate. */
    public long publishTokens() {
        return Objects.requireNonNull(((AdmissionControl) admission).usage(ACME).publishMessagesLeft());
    }

    private final class Clock implements TimeMeter {
        @Override
        public long currentTimeNanos() {
            return time.nowNs();
        }

        @Override
        public boolean isWallClockBased() {
            return false;
        }
    }

    private final class Endpoints implements NodeEndpoints {
        @Override
        public List<String> all() {
            return List.of("127.0.0.1:7610");
        }

        @Override
        public String ofLeader(int shard) {
            return leaderEndpoint;
        }
    }

    private LoopContext loop(String id, int index) {
        NodeServices node = new NodeServices(
                id,
                settings,
                tenants,
                admission,
                new FakeRoutingGuard(),
                FakeTenants.KEYS,
                shards,
                new FailedLogins(),
                new ResumeTokens(new Random(index)),
                meters,
                new Endpoints(),
                memory,
                clients,
                MessageTracer.off());
        return new LoopContext(node, index, time, time);
    }

    /** A client on a link of its own. */
    public final class Client {
        public final FakeLink link;
        public final ClientConnection connection;

        Client(FakeLink link) {
            this(loop, link);
        }

        public Client(LoopContext on, FakeLink link) {
            link.memory = on.openMemory();
            this.link = link;
            this.connection = on.connect(link);
        }

        /** Sends frames in one turn of the loop and lets everything settle. */
        public Client send(Frame... frames) {
            for (Frame frame : frames) {
                connection.received(1);
                link.accept(connection, frame);
            }
            time.run();
            return this;
        }

        public int openProducer(String name) {
            return openProducer(name, false);
        }

        public int openProducer(String name, boolean rejectOverRate) {
            send(new OpenProducer(1, rejectOverRate, "orders", name));
            return link.last(ProducerOpened.class).handle();
        }

        public int subscribe(int prefetch) {
            send(new Subscribe(2, prefetch, 0, "orders/created"));
            return link.last(Subscribed.class).handle();
        }
    }

    public Client client() {
        return new Client(new FakeLink("10.0.0.1"));
    }

    public Client connected(String tenant) {
        return client().send(TestClient.connect(tenant));
    }
}
