package io.sluice.connect.mirror;

import io.sluice.client.ClientListener;
import io.sluice.client.ClientOptions;
import io.sluice.client.ClientState;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.SluiceClient;
import io.sluice.client.SluiceException;
import io.sluice.client.SluiceUrl;
import io.sluice.connect.run.Connector;
import io.sluice.connect.run.ConnectorRunner;
import io.sluice.connect.run.ConnectorStatus;
import io.sluice.connect.run.ConnectorStatus.Phase;
import io.sluice.connect.run.PublishProbe;
import io.sluice.connect.settings.ClusterAddress;
import io.sluice.connect.settings.ConnectorProblem;
import io.sluice.connect.settings.YamlSection;
import io.sluice.protocol.Message;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The connector {@code mirror}: copies streams of one queue group from another cluster. Safe for any thread. */
public final class Mirror implements Connector {
    private static final Logger LOG = LoggerFactory.getLogger(Mirror.class);

    /** Each takes a consumer, of which a connection has 1,000 by default. */
    private static final int MAX_PARTITIONS = 900;

    private static final long REPORT_MS = 100;

    private final String name;
    private final MirrorSettings settings;
    private final ClusterAddress target;
    private final SiteApi sourceApi;
    private final SiteApi targetApi;
    private final KnownStreams known;

    public Mirror(String name, YamlSection section, ClusterAddress target) {
        this.name = name;
        this.settings = MirrorSettings.of(section, target);
        this.target = target;
        this.sourceApi = new SiteApi("source", settings.source(), settings.group());
        this.targetApi = new SiteApi("target", target, settings.targetGroup());
        this.known = new KnownStreams(sourceApi);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String positions() {
        return settings.positions();
    }

    MirrorSettings settings() {
        return settings;
    }

    SiteApi sourceApi() {
        return sourceApi;
    }

    SiteApi targetApi() {
        return targetApi;
    }

    KnownStreams known() {
        return known;
    }

    /** Returns the number of partitions of each stream to copy. A stream that is named counts even if it is missing. */
    Map<String, Integer> wantedStreams() {
        Map<String, Integer> streams = sourceApi.streams();
        streams.keySet().removeIf(stream -> !settings.matches(stream));
        settings.named().forEach(stream -> streams.putIfAbsent(stream, 1));
        if (streams.values().stream().mapToInt(Integer::intValue).sum() > MAX_PARTITIONS) {
            throw new ConnectorProblem("the streams have more than " + MAX_PARTITIONS
                    + " partitions together: divide them among several mirrors");
        }
        return streams;
    }

    private SluiceClient connectToSource(ClientListener listener) {
        ClientOptions options = settings.source()
                .options()
                .name("connect-" + name)
                .heartbeatMs(ConnectorRunner.HEARTBEAT_MS)
                .backoffMs(50, 1_000)
                .followLeader(false)
                .listener(listener)
                .build();
        return SourceStream.call(() -> SluiceClient.connect(options));
    }

    @Override
    public void check(SluiceClient client, List<Connector> together) {
        try (SluiceClient source = connectToSource(ClientListener.NONE)) {
            Map<String, Integer> streams = wantedStreams();
            if (streams.isEmpty()) {
                LOG.warn("{}: {}", name, KnownStreams.NO_MATCH);
            }
            for (String stream : streams.keySet()) {
                try {
                    StreamInfo info = new SourceStream(source, sourceApi, stream).describe();
                    SourceStream.call(() -> source.consumer(
                                    sourceApi.address(stream, 0), ConsumerOptions.DEFAULT, Delivery::ack))
                            .close();
                    if (new TargetStream(targetApi, stream).describe(info) != null) {
                        PublishProbe.require(
                                client, positions(), targetApi.address(stream, 0), Message.of(""), "a message");
                    }
                } catch (ConnectorProblem | SluiceException e) {
                    throw new ConnectorProblem(sourceApi.address(stream) + ": " + describe(e));
                }
            }
        }
    }

    /** Ends with the first loss of the connection to the source, since the next one may reach a restored cluster. */
    @Override
    public void run(SluiceClient client, ConnectorStatus status, BooleanSupplier wanted) throws InterruptedException {
        CompletableFuture<Void> lost = new CompletableFuture<>();
        ClientListener listener = new ClientListener() {
            @Override
            public void onStateChange(ClientState state) {
                if (state == ClientState.RECONNECTING || state == ClientState.CLOSED) {
                    lost.complete(null);
                }
            }
        };
        if (status.phase() == Phase.STANDBY) {
            status.enter(Phase.STARTING, "");
        }
        status.inputLost();
        try (SluiceClient source = connectToSource(listener);
                SchemaCopier schemas = new SchemaCopier(this, source, client);
                StreamSet streams =
                        new StreamSet(new MirrorRun(this, source, lost, client, status, new ReadBudget(), schemas))) {
            // For the messages of earlier runs. Most sources have no schemas, so a refusal means nothing yet.
            var unused = schemas.subscribe();
            long scanAtNs = System.nanoTime();
            while (wanted.getAsBoolean() && !lost.isDone()) {
                if (System.nanoTime() - scanAtNs >= 0) {
                    streams.scan();
                    scanAtNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(settings.pollMs());
                }
                streams.report();
                Thread.sleep(REPORT_MS);
            }
            status.inputLost();
            if (lost.isDone()) {
                // Before the client is closed, which takes long without a connection.
                status.failed(Phase.WAITING, "the connection to the source is lost");
            }
        }
    }

    SluiceClient connectToTarget() {
        return SluiceClient.connect(target.options().build());
    }

    /** Prints for each stream whether its copy has the source's last messages, and returns whether all have. */
    public boolean compare(Consumer<String> out) {
        boolean complete = true;
        try (SluiceClient source = connectToSource(ClientListener.NONE);
                SluiceClient copy = connectToTarget()) {
            Map<String, Integer> streams = wantedStreams();
            if (streams.isEmpty()) {
                out.accept(name + ": " + KnownStreams.NO_MATCH);
                return false;
            }
            for (String stream : streams.keySet()) {
                String difference = new StreamComparison(
                                new SourceStream(source, sourceApi, stream), new TargetStream(targetApi, stream))
                        .difference(() -> StreamWriter.peek(copy, this, stream));
                out.accept(name + ": " + sourceApi.address(stream) + ": "
                        + (difference == null ? "caught up" : difference));
                complete &= difference == null;
            }
        }
        return complete;
    }

    @Override
    public String describe(Throwable failure) {
        boolean isExpected = failure instanceof SluiceException || failure instanceof ConnectorProblem;
        return SluiceUrl.redact(isExpected ? String.valueOf(failure.getMessage()) : failure.toString());
    }
}
