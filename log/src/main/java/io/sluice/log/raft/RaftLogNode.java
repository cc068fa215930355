package io.sluice.log.raft;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import io.sluice.config.LogSettings;
import io.sluice.log.api.FatalLogError;
import io.sluice.log.api.LogBackup;
import io.sluice.log.api.LogHealth;
import io.sluice.log.api.LogMembers;
import io.sluice.log.api.LogMembership;
import io.sluice.log.api.LogNode;
import io.sluice.log.api.LogNodeOptions;
import io.sluice.log.api.LogStateMachine;
import io.sluice.log.api.PeerGreeting;
import io.sluice.log.api.ReplicatedLog;
import io.sluice.log.raft.MemberMessage.Question;
import io.sluice.log.raft.ReplicaFile.Replica;
import io.sluice.log.raft.ReplicaFile.Stage;
import io.sluice.log.rpc.PeerCalls;
import io.sluice.log.rpc.RpcRefusals;
import io.sluice.log.rpc.RpcTransport;
import io.sluice.log.rpc.VertxRpcServer;
import io.sluice.log.segment.PoolOwner;
import io.sluice.log.segment.SegmentOptions;
import io.sluice.log.segment.SegmentStore;
import io.sluice.log.segment.SmallFile;
import io.sluice.metrics.Meters;
import io.sluice.vertxaccess.TlsConnection;
import io.vertx.core.Context;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs all Raft logs of one node, on the JRaft library. It owns what the logs share: the Raft port, the data directory,
 * the threads and the rate limits of snapshots. Opening a log assembles a {@link RaftLog}, which is one Raft group.
 *
 * <p>Safe for any thread, but methods may block, so event loops must not call them.
 */
public final class RaftLogNode implements LogNode {
    private static final Logger LOG = LoggerFactory.getLogger(RaftLogNode.class);
    static final int RPC_THREADS = 8;
    private static final int INSTALL_THREADS = 2;
    private static final int RPC_QUEUE = 10_000;
    private static final int HANDSHAKE_S = 5;
    /** Closes connections that stall in the middle of a message. An idle peer reconnects for its next request. */
    private static final int IDLE_S = 60;
    /** The longest time for which a request waits for its connection. */
    private static final int CONNECT_TIMEOUT_MS = 1_000;
    /**
     * After this time without acknowledged bytes, a connection is closed and reopened. TCP would retransmit at growing
     * intervals, so after a network partition the connection would stay broken for as long again.
     */
    private static final int TCP_USER_TIMEOUT_MS = 3_000;

    private static final int STOP_SNAPSHOTS_MS = 2_000;
    private static final int FRAME_OVERHEAD_BYTES = 2 << 20;

    private final LogNodeOptions options;
    private final Peers peers;
    private final RpcTransport transport;
    private final Meters meters;
    private final FatalLogError fatal;
    private final NodeDisk disk;
    private final ExecutorService rpcThreads;
    private final VertxRpcServer server;
    private final ExecutorService installThreads;
    private final RemoteEntries remote;
    private final SnapshotReads snapshotReads;
    private final SnapshotRateLimiter sending;
    private final SnapshotRateLimiter receiving;
    private final SnapshotRateLimiter writing;
    private final SnapshotRateLimiter backingUp;
    private final Map<String, LogBackup> backups = new ConcurrentHashMap<>();
    private final PeerCalls calls;
    private final RaftHealth health;
    private final MemberQueries memberQueries = new MemberQueries(this::replicaFile);
    private final List<RaftLog> logs = new CopyOnWriteArrayList<>();
    private final Map<String, JoinRequester> joining = new ConcurrentHashMap<>();
    private volatile BiConsumer<String, String> removed = (log, why) -> {};
    private volatile boolean closing;
    private boolean closed;

    private RaftLogNode(LogNodeOptions options, Meters meters, FatalLogError fatal) throws IOException {
        this.options = options;
        this.peers = Peers.of(options);
        this.meters = meters;
        this.fatal = fatal;
        WatchedFiles files = new WatchedFiles(options.files(), new RunningCalls());
        this.disk = new NodeDisk(files, options.dataFolder(), options.settings().reserveBytes());
        this.transport = RpcTransport.open(
                new NetClientOptions(options.client())
                        .setConnectTimeout(CONNECT_TIMEOUT_MS)
                        .setTcpUserTimeout(TCP_USER_TIMEOUT_MS),
                new PeerGreeting(options.clusterName(), options.nodeId(), options.secretIds()),
                Peers.clusterId(options.clusterName()),
                new ConcurrentHashMap<>(peers.addresses()),
                options.settings().maxEntryBytes() + FRAME_OVERHEAD_BYTES,
                new RpcRefusals(meters));
        this.rpcThreads = threads("log-rpc", RPC_THREADS);
        this.snapshotReads = new SnapshotReads(rpcThreads);
        this.installThreads = threads("log-install", INSTALL_THREADS);
        long throttle = options.settings().snapshotBytesPerSecond();
        this.sending = new SnapshotRateLimiter(throttle, System::nanoTime);
        this.receiving = new SnapshotRateLimiter(throttle, System::nanoTime);
        this.backingUp = new SnapshotRateLimiter(throttle, System::nanoTime);
        this.writing = new SnapshotRateLimiter(throttle, System::nanoTime);
        NetServerOptions listen =
                new NetServerOptions(options.server()).setHost(options.host()).setPort(options.raftPort());
        listen.setTcpUserTimeout(TCP_USER_TIMEOUT_MS);
        listen.setReadIdleTimeout(IDLE_S).setIdleTimeoutUnit(TimeUnit.SECONDS);
        listen.setSslHandshakeTimeout(HANDSHAKE_S).setSslHandshakeTimeoutUnit(TimeUnit.SECONDS);
        this.server = new VertxRpcServer(listen, transport, rpcThreads, installThreads);
        this.remote = new RemoteEntries(options.nodeId(), transport);
        server.serveEntries(RemoteEntries.READER, remote::answer);
        this.calls = new PeerCalls(options.nodeId(), transport, rpcThreads, memberQueries::answer);
        this.health = new RaftHealth(files, options.dataFolder(), logs, calls);
    }

    /** Binds the Raft port and locks the data directory. Blocks. */
    public static LogNode start(LogNodeOptions options, Meters meters, FatalLogError fatal) throws IOException {
        if (Context.isOnEventLoopThread()) {
            throw new IllegalStateException("starting the logs blocks: not on an event loop");
        }
        RaftSignals.silence();
        RaftLogNode node = new RaftLogNode(options, meters, fatal);
        try {
            RaftRpcServerFactory.addRaftRequestProcessors(node.server, node.rpcThreads, node.rpcThreads);
            node.server.registerProcessor(node.snapshotReads);
            node.server.registerProcessor(node.calls);
            node.server.init(null);
            return node;
        } catch (RuntimeException e) {
            node.close();
            throw new IOException(e.getMessage(), e);
        }
    }

    private static ExecutorService threads(String name, int count) {
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                count, count, 60, TimeUnit.SECONDS, new LinkedBlockingQueue<>(RPC_QUEUE), task -> {
                    Thread created = new Thread(task, name);
                    created.setDaemon(true);
                    return created;
                });
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    @Override
    public ReplicatedLog open(String name, LogStateMachine machine) throws IOException {
        return open(name, peers.all(), machine);
    }

    @Override
    public ReplicatedLog open(String name, LogMembers members, LogStateMachine machine) throws IOException {
        ReplicaFile file = replicaFile(name);
        Question stageQuery = new Question(name, options.nodeId(), /* incarnation= */ 0, /* lastIndex= */ 0);
        Replica replica = new GroupFormation(
                        stageQuery,
                        members,
                        options.replace(),
                        file,
                        peer -> MemberQueries.ask(calls, peer, stageQuery),
                        () -> closing)
                .decide();
        boolean formed = replica.stage() == Stage.MEMBER && replica.incarnation() == ReplicaFile.FIRST_INCARNATION;
        Configuration initial = formed ? Peers.configuration(members) : new Configuration();
        RaftLog log = open(name, file, replica, initial, machine);
        if (!peers.isAlone()) {
            join(name, replica, file, log);
        }
        return log;
    }

    @Override
    public void create(String name) throws IOException {
        replicaFile(name).createMember();
    }

    private ReplicaFile replicaFile(String log) {
        if (!log.matches("[A-Za-z0-9_-]{1,64}")) {
            throw new IllegalArgumentException("'" + log + "' is not a valid name of a log");
        }
        return new ReplicaFile(disk.files(), options.dataFolder().resolve(log));
    }

    private synchronized void join(String name, Replica replica, ReplicaFile file, RaftLog log) {
        JoinRequester joiner = new JoinRequester(
                new JoinRequester.Parts(
                        transport.vertx(),
                        name,
                        options.nodeId(),
                        transport.addresses(),
                        (peer, question) -> MemberQueries.ask(calls, peer, question)),
                replica,
                file,
                new JoinRequester.LocalReplica() {
                    @Override
                    public long lastIndex() {
                        return log.status().lastIndex();
                    }

                    @Override
                    public boolean hasLeader() {
                        return !log.leader().isEmpty();
                    }

                    @Override
                    public boolean leads() {
                        return log.isLeader();
                    }

                    @Override
                    public void removed(String why) {
                        removed.accept(name, why);
                    }
                });
        joining.put(name, joiner);
        joiner.start();
    }

    private synchronized RaftLog open(
            String name, ReplicaFile file, Replica replica, Configuration initial, LogStateMachine machine)
            throws IOException {
        PeerId self = peers.self(replica.incarnation());
        // The address is never removed. The whole JVM shares these addresses, and a node of another cluster may have
        // the same one.
        NodeManager.getInstance().addAddress(self.getEndpoint());
        LogSettings settings = options.settings();
        Path directory = options.dataFolder().resolve(name);
        FatalErrorReporter failure = new FatalErrorReporter(name, fatal);
        RepairingReader repairs = new RepairingReader(name, disk.files(), remote);
        SegmentStore store = openStore(name, repairs, failure, machine);
        remote.serve(name, store);
        RaftNodeOptions raft = new RaftNodeOptions(transport, machine::mayLead);
        Snapshots snapshots = createSnapshots(name, store, repairs, raft);
        MachineAdapter adapter = new MachineAdapter(
                options.nodeId(),
                machine,
                snapshots,
                new LocalWriteBarrier(store::lastIndex),
                failure,
                health.applying());
        SegmentLogStorage storage = new SegmentLogStorage(
                store, repairs, failure, owner(file, adapter, snapshots), LogMeters.appends(meters, name));
        RaftServices services = new RaftServices(
                storage,
                new RaftMetaFile(new SmallFile(disk.files(), directory.resolve("vote")), failure),
                receiving.waiting());
        ConsensusNode node = new ConsensusNode(groupId(name), self, store);
        RaftLog log = new RaftLog(
                new RaftLog.Parts(name, store, repairs, adapter, snapshots, this::freeBytes, settings.maxEntryBytes()),
                node,
                storage);
        machine.readFrom(log.reader());
        snapshots.start(node::snapshot);
        if (!node.init(RaftSettings.of(raft, directory, initial, adapter, services, sending))) {
            log.close();
            throw failure.openFailure();
        }
        logs.add(log);
        BackupFiles links = new BackupFiles(directory, store, repairs, backingUp);
        backups.put(name, new RaftBackup(options.clusterName(), log, node, adapter, links));
        disk.watch(log, store);
        memberQueries.opened(name, new ReplicaAdmission(log.membership(), () -> whereIs(log.leader())));
        failure.opened();
        LogMeters.register(meters, log, store.spares());
        return log;
    }

    private Snapshots createSnapshots(String name, SegmentStore store, RepairingReader repairs, RaftNodeOptions raft) {
        LogSettings settings = options.settings();
        SnapshotRule rule =
                new SnapshotRule(settings, () -> raft.lowestMissing(Long.MAX_VALUE), store::isActiveSegmentNearlyFull);
        Snapshots.Disk snapshotDisk = new Snapshots.Disk(writing, disk.emergencySpace());
        return new Snapshots(name, store, repairs, rule, settings.relocateBelowPercent(), snapshotDisk);
    }

    private SegmentStore openStore(
            String name, RepairingReader repairs, FatalErrorReporter failure, LogStateMachine machine)
            throws IOException {
        Path directory = options.dataFolder().resolve(name).resolve("segments");
        SegmentOptions bounds = segmentOptions(options.settings()).withPlainBytes(machine::plainBytes);
        PoolOwner owner = LogMeters.poolOwner(meters, name, snapshotReads);
        return repairs.reading(() -> SegmentStore.open(disk.files(), directory, bounds, failure::report, owner));
    }

    private String whereIs(String node) {
        return Peers.format(node, transport.addresses());
    }

    private static SegmentLogStorage.Owner owner(ReplicaFile file, MachineAdapter machine, Snapshots snapshots) {
        return new SegmentLogStorage.Owner() {
            @Override
            public long appliedEntryIndex() {
                return Math.max(machine.appliedIndex(), snapshots.coveredIndex());
            }

            @Override
            public void appended() throws IOException {
                file.noteEntries();
                machine.appended();
            }

            @Override
            public void truncatedPrefix() {
                snapshots.truncated();
            }
        };
    }

    private static SegmentOptions segmentOptions(LogSettings settings) {
        SegmentOptions segments =
                new SegmentOptions(settings.segmentBytes(), settings.spareSegments(), settings.tailCacheBytes());
        if (settings.maxEntryBytes() > segments.maxBodyBytes()) {
            throw new IllegalArgumentException("log.maxEntryBytes " + settings.maxEntryBytes()
                    + " does not fit into a segment: log.segmentBytes " + settings.segmentBytes() + " takes at most "
                    + segments.maxBodyBytes());
        }
        return segments;
    }

    /** Returns the id of a log's Raft group. JRaft accepts only letters, digits, {@code _} and {@code -}. */
    private String groupId(String name) {
        return ("g-" + options.clusterName() + "-" + name).replaceAll("[^A-Za-z0-9_-]", "_");
    }

    /**
     * Returns the free disk space, including spare files. Their size is read first, so that a file that is deleted
     * meanwhile is not missed.
     */
    private long freeBytes() {
        try {
            long spareBytes = disk.spareBytes();
            return spareBytes
                    + Math.min(Long.MAX_VALUE - spareBytes, options.files().freeBytes(options.dataFolder()));
        } catch (IOException e) {
            return 0;
        }
    }

    @Override
    public @Nullable LogMembership membership(String name) {
        return logs.stream()
                .filter(log -> log.name().equals(name))
                .findFirst()
                .map(ReplicatedLog::membership)
                .orElse(null);
    }

    @Override
    public boolean isJoining(String name) {
        JoinRequester joiner = joining.get(name);
        return joiner != null && !joiner.hasJoined();
    }

    @Override
    public @Nullable LogBackup backup(String name) {
        return backups.get(name);
    }

    @Override
    public List<String> voters(String name) {
        return logs.stream()
                .filter(log -> log.name().equals(name))
                .flatMap(log -> log.voters().stream())
                .toList();
    }

    @Override
    public synchronized void drop(String name) throws IOException {
        Path directory = options.dataFolder().resolve(name);
        Optional.ofNullable(joining.remove(name)).ifPresent(JoinRequester::close);
        memberQueries.closed(name);
        backups.remove(name);
        List<RaftLog> dropped =
                logs.stream().filter(log -> log.name().equals(name)).toList();
        dropped.forEach(ReplicatedLog::close);
        logs.removeAll(dropped);
        if (Files.exists(directory)) {
            // Rename first, because a partly deleted directory would look like a replica that has lost data.
            Path gone = options.dataFolder().resolve(name + ".gone");
            delete(gone);
            Files.move(directory, gone);
            delete(gone);
            LOG.info("log {} has moved to other nodes; its directory on this node is deleted", name);
        }
    }

    private static void delete(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    @Override
    public void know(String node, String host, int raftPort) {
        transport.addresses().put(node, SocketAddress.inetSocketAddress(raftPort, host));
    }

    @Override
    public void onRemoved(BiConsumer<String, String> listener) {
        removed = listener;
    }

    @Override
    public LogHealth health() {
        return health;
    }

    @Override
    public List<TlsConnection> tlsConnections() {
        return server.tlsConnections();
    }

    @Override
    public int port() {
        return server.boundPort();
    }

    @Override
    public void snapshotBeforeStop() {
        CompletableFuture.allOf(logs.stream().map(RaftLog::snapshotBeforeStop).toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, STOP_SNAPSHOTS_MS, TimeUnit.MILLISECONDS)
                .join();
    }

    @Override
    public void close() {
        closing = true;
        closeAll();
    }

    private synchronized void closeAll() {
        if (closed) {
            return;
        }
        closed = true;
        joining.values().forEach(JoinRequester::close);
        logs.forEach(ReplicatedLog::close);
        logs.clear();
        server.shutdown();
        remote.close();
        calls.close();
        transport.close();
        rpcThreads.shutdown();
        installThreads.shutdown();
        try {
            disk.close();
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }
}
