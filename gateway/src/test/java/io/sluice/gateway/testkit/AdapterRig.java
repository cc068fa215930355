package io.sluice.gateway.testkit;

import io.github.bucket4j.TimeMeter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.config.SluiceConfig.GatewaySettings;
import io.sluice.gateway.api.FailedLogins;
import io.sluice.gateway.memory.ClientMemory;
import io.sluice.gateway.session.LoopContext;
import io.sluice.gateway.session.node.ClientList;
import io.sluice.gateway.session.node.GatewayMeters;
import io.sluice.gateway.session.node.NodeServices;
import io.sluice.gateway.session.node.ResumeTokens;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.ClientLink.Dismissal;
import io.sluice.gateway.spi.GatewayProtocol;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.LoopProtocol;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gateway.trace.MessageTracer;
import io.sluice.metrics.Event;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.frame.Confirm;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.OpenReplies;
import io.sluice.protocol.frame.ProducerOpened;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.RepliesOpened;
import io.sluice.queuegroups.api.DeferredCounts;
import io.sluice.queuegroups.api.GroupFloor;
import io.sluice.queuegroups.api.LocalsPage;
import io.sluice.queuegroups.api.NeededFloors;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.api.command.PurgeQueueCommand;
import io.sluice.queuegroups.api.command.TickCommand;
import io.sluice.tenantmanager.admission.AdmissionControl;
import io.sluice.tenantmanager.admission.LocalTokenSource;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.QueueView;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Runs an adapter without a node: a real event loop of the gateway and a shard's real machine, in the test's thread.
 * The tenant {@code acme} has the work queue {@link #JOBS}, which takes three messages.
 */
public final class AdapterRig {
    public static final long ACME = 1;
    public static final String KEY = "key-of-acme-admin";
    public static final String JOBS = "amqp/jobs";
    public static final long NOW_MS = 1_700_000_000_000L;

    private static final int TICK_MS = 50;

    private final InlineMachine machine;
    public final ManualLoop time = new ManualLoop();
    public final FakeTenants tenants = new FakeTenants().add(ACME, "acme");
    public final FakeShards shards;
    public final FakeQueueAdmin admin;
    public final InlineReads reads;
    public final NoMeters meters = new NoMeters();
    public final LoopContext loop;
    private long lastPurgeIndex = 1_000_000;

    public AdapterRig() {
        this(false);
    }

    /** @param realRates whether the real admission applies the tenants' limits, in place of their {@link FakeGate}s */
    public AdapterRig(boolean realRates) {
        this(realRates, FormatVersion.NEWEST);
    }

    /** @param version the format version of the shard and of the directory */
    public AdapterRig(boolean realRates, int version) {
        this(realRates, version, TestSettings.plain());
    }

    public AdapterRig(GatewaySettings settings) {
        this(false, FormatVersion.NEWEST, settings);
    }

    private AdapterRig(boolean realRates, int version, GatewaySettings settings) {
        machine = new InlineMachine(version);
        shards = new FakeShards(() -> time, machine);
        admin = new FakeQueueAdmin(tenants, machine);
        reads = new InlineReads(machine, time);
        NodeServices node = new NodeServices(
                "n1",
                settings,
                tenants,
                realRates ? realAdmission() : tenants,
                new FakeRoutingGuard(),
                FakeTenants.KEYS,
                shards,
                new FailedLogins(),
                new ResumeTokens(new Random(1)),
                new GatewayMeters(meters),
                List::of,
                ClientMemory.of(64 << 20),
                new ClientList(() -> NOW_MS),
                MessageTracer.off());
        loop = new LoopContext(node, 0, time, time);
        shards.reads = reads;
        tenants.version = version;
        tenants.onChange(loop::changed);
        admin.makeQueue(JOBS, Map.of("maxMessages", 3L));
    }

    private AdmissionControl realAdmission() {
        TimeMeter clock = new TimeMeter() {
            @Override
            public long currentTimeNanos() {
                return time.nowNs();
            }

            @Override
            public boolean isWallClockBased() {
                return false;
            }
        };
        AdmissionControl real = new AdmissionControl(tenants, new LocalTokenSource(clock), meters);
        tenants.onChange(real::changed);
        return real;
    }

    public Socket connect(GatewayProtocol protocol) {
        return connect(protocol.open(loop));
    }

    public Socket connect(LoopProtocol protocol) {
        Socket socket = new Socket();
        protocol.accept(socket.wire);
        return socket;
    }

    public Socket connectWebSocket(GatewayProtocol protocol, String uri) {
        Socket socket = new Socket();
        socket.wire.uri = uri;
        protocol.open(loop).accept(socket.wire);
        return socket;
    }

    /** Gives no publish credit from now on, for so long. */
    public void holdPublishes(long ms) {
        FakeGate gate = tenants.gate(ACME);
        gate.publishWaitNs = 1_000_000_000;
        time.after(ms, () -> gate.publishWaitNs = 0);
    }

    /** Returns the tenant's reports of ignored settings, sorted, each as its name, " on " and its queue. */
    public List<String> ignoredSettings() {
        return meters.events().ignoredSettings().of("acme").stream()
                .map(report -> report.setting().name() + " on " + report.queue())
                .sorted()
                .toList();
    }

    /** The texts of the tenant's events about clients that have not waited for a hold. */
    public List<String> timeouts() {
        return events(Event.Kind.CLIENT_TIMED_OUT);
    }

    /** The texts of the tenant's events about refusals. */
    public List<String> refusals() {
        return events(Event.Kind.CLIENT_REFUSED);
    }

    private List<String> events(Event.Kind kind) {
        return meters.events().find("acme", event -> event.kind() == kind, 100).stream()
                .map(Event::text)
                .toList();
    }

    /** The figures of {@link #JOBS}. */
    public QueueStats jobs() {
        return stats(JOBS);
    }

    public QueueStats stats(String address) {
        return machine.stats(groupOf(address).groupId(), queueIdOf(address));
    }

    /** Returns the floors that the consumer groups need in a stream, by partition. */
    public Map<Integer, GroupFloor> neededFloors(String address) {
        GroupView home = groupOf(address);
        QueueView stream = home.queues().get(QueueAddress.of(address).queue());
        var topics = List.of(new NeededFloors.Topic(stream.lastingId(), stream.partitions()));
        var query = new NeededFloors.Query(home.groupId(), "", "", topics);
        Map<Integer, GroupFloor> floors = new TreeMap<>();
        for (NeededFloors.Row row :
                reads.machine().groups().neededFloors(query, NOW_MS).rows()) {
            floors.put(row.partition().number(), row.floor());
        }
        return floors;
    }

    public DeferredCounts deferred(String address) {
        return machine.deferred(groupOf(address).groupId(), queueIdOf(address));
    }

    public List<SubscriptionStats> subscriptions(String address) {
        return machine.subscriptions(groupOf(address).groupId(), queueIdOf(address), "", 100);
    }

    private GroupView groupOf(String address) {
        return admin.group(QueueAddress.of(address).group(), GroupForm.WORK);
    }

    private long queueIdOf(String address) {
        return groupOf(address).queues().get(QueueAddress.of(address).queue()).queueId();
    }

    public List<LocalsPage.TemporaryQueueRow> temporaryQueues(String group) {
        long groupId = admin.group(group, GroupForm.WORK).groupId();
        return machine.state()
                .groups()
                .temporaryState(new LocalsPage.Query(groupId, false, "", 0, 100))
                .queues();
    }

    public void purge(String address) {
        machine.define(new PurgeQueueCommand(++lastPurgeIndex, queueIdOf(address), false)
                .forGroup(ACME, groupOf(address).groupId()));
    }

    /** Logs in a client that waits for direct replies, and returns its address for them. */
    public String awaitReplies(FakeLink asker) {
        ClientConnection connection = loop.connect(asker);
        connection.open(Login.of(new Credential.Key("acme", KEY), 0));
        asker.accept(connection, new OpenReplies(1));
        settle();
        return asker.last(RepliesOpened.class).address();
    }

    /** Stores one message through the binary protocol. */
    public void publish(String address, ByteBuffer message) {
        QueueAddress queue = QueueAddress.of(address);
        FakeLink link = new FakeLink("10.0.0.3");
        ClientConnection producer = loop.connect(link);
        producer.open(Login.of(new Credential.Key("acme", KEY), 0));
        link.accept(producer, new OpenProducer(1, false, queue.group(), ""));
        settle();
        List<Publish.Section> sections = List.of(new Publish.Section(queue.queue(), 1, message.remaining()));
        link.accept(producer, new Publish(link.last(ProducerOpened.class).handle(), 0, 1, sections, message));
        settle();
        link.last(Confirm.class);
        producer.closed();
    }

    /** Another tenant takes the loans, and all but 4 MB for output and 1 MB for input. Returns what gives them back. */
    public Runnable crowd() {
        FakeWire greedy = new FakeWire(loop.openMemory(), time::nowNs);
        greedy.memory().join(ACME + 1_000, 1);
        greedy.memory().unsent().add(20 << 20);
        greedy.memory().received().add(31 << 20);
        Objects.requireNonNull(Reservation.forOutput(greedy, 64 << 20, null));
        Objects.requireNonNull(Reservation.forInput(greedy, 64 << 20, () -> {}));
        FakeWire second = new FakeWire(loop.openMemory(), time::nowNs);
        second.memory().join(ACME + 1_001, 1);
        Objects.requireNonNull(Reservation.forOutput(second, 64 << 20, null));
        Objects.requireNonNull(Reservation.forInput(second, 64 << 20, () -> {}));
        return () -> {
            second.memory().close();
            greedy.memory().close();
            time.pass(50);
        };
    }

    /** Lets time pass for the machine too. */
    public void passEverywhere(long ms) {
        for (long left = ms; left > 0; left -= TICK_MS) {
            if (machine.pass(Math.min(left, TICK_MS))) {
                shards.submit(new TickCommand().forShard());
            }
            time.pass(Math.min(left, TICK_MS));
        }
    }

    /** Lets the scheduled messages that are due enter their queues, which must have no partitions. */
    public void forwardDue() {
        machine.forwardsOfDue().forEach(shards::submit);
        settle();
    }

    /** Lets the answers through that {@link FakeShards#hold} has held back. */
    public void release() {
        shards.release();
        settle();
    }

    /** The node begins to shut down. */
    public void drain() {
        loop.drain(new Dismissal(ErrorCode.UNAVAILABLE, "the node stops", List.of()));
        settle();
    }

    private void settle() {
        time.pass(5);
    }

    /** The client's end of a connection. */
    public final class Socket {
        /** What the client was sent, and the test has not read yet. */
        public final ByteBuf in = Unpooled.buffer();

        private final FakeWire wire = new FakeWire(loop.openMemory(), time::nowNs);

        private Socket() {
            wire.inbox = in;
        }

        /** Returns when the node has done all that needs no long timer. */
        public void send(ByteBuf bytes) {
            // A socket's buffer is used again after each read.
            ByteBuf read = bytes.copy();
            bytes.skipBytes(bytes.readableBytes());
            wire.receiver.read(read);
            read.setZero(0, read.capacity());
            settle();
        }

        /** A message of a WebSocket. As on a real one, it is charged until the protocol has read it. */
        public void sendText(String text) {
            wire.memory().received().add(text.length());
            wire.receiver.read(text);
            wire.memory().received().release(text.length());
            settle();
        }

        /** Sends and closes within one turn of the event loop. */
        public void sendAndClose(ByteBuf bytes) {
            wire.receiver.read(bytes);
            close();
        }

        public void close() {
            wire.receiver.closed();
            settle();
        }

        /** What the node writes while the client does not read never comes to {@link #in}. */
        public void read(boolean on) {
            wire.inbox = on ? in : null;
            while (on && !wire.unread.isEmpty()) {
                wire.unread.remove().complete();
            }
            settle();
        }

        /** Tells how many of the buffers that are handed out from now on are not released. */
        public LongSupplier watchBuffers() {
            List<ByteBuf> buffers = new ArrayList<>();
            wire.buffers = buffers;
            return () -> buffers.stream().filter(each -> each.refCnt() > 0).count();
        }

        public boolean isReadByNode() {
            return wire.reads;
        }

        public void stopReading() {
            wire.inbox = null;
        }

        public boolean isClosedByNode() {
            return wire.aborted;
        }

        /** Charged for what the client has sent. */
        public long receivedBytes() {
            return wire.memory().received().usedBytes();
        }

        /** Charged for deliveries that wait. */
        public long unsentBytes() {
            return wire.memory().unsent().usedBytes();
        }
    }
}
