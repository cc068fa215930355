package io.sluice.benchmark.sharing;

import io.sluice.benchmark.load.DeliveryChecker;
import io.sluice.benchmark.load.MeasuringConsumer;
import io.sluice.benchmark.load.Numbered;
import io.sluice.benchmark.measure.CpuWatch;
import io.sluice.benchmark.measure.Measurement;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Server;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** What 1,000 links cost that have nothing to copy. Each of 10 readers accepts the 10 streams of each of 10 owners. */
final class IdleLinks implements Measurement {
    private static final int TENANT_COUNT = 10;
    private static final List<String> STREAMS = List.of("s0", "s1", "s2", "s3", "s4", "s5", "s6", "s7", "s8", "s9");
    private static final int LINKS_PER_TENANT = TENANT_COUNT * STREAMS.size();
    private static final int LINK_COUNT = TENANT_COUNT * LINKS_PER_TENANT;

    private final Server server;
    private final int partitionCount;
    private final List<SharingTenant> owners = new ArrayList<>();
    private final List<SharingTenant> readers = new ArrayList<>();

    private interface Step {
        void run(SharingTenant owner, String stream, SharingTenant reader) throws IOException;
    }

    IdleLinks(Server server, int partitionCount) {
        this.server = server;
        this.partitionCount = partitionCount;
    }

    @Override
    public void run(Options options, Warmup warmup, Medians medians) throws Exception {
        for (int i = 0; i < TENANT_COUNT; i++) {
            SharingTenant owner = SharingTenant.create(server, "owner" + i).onStandardPlan();
            for (String stream : STREAMS) {
                server.define(owner.name(), stream, JsonObject.of("form", "stream", "partitions", partitionCount));
            }
            owners.add(owner);
            readers.add(SharingTenant.create(server, "reader" + i).onStandardPlan());
        }
        forEachLink((owner, stream, reader) -> owner.offer(stream, reader, false));
        measureIdle("without links", options.seconds(), medians);
        startLinks(medians);
        warmup.run(seconds -> Thread.sleep(TimeUnit.SECONDS.toMillis(seconds)));
        for (int run = 0; run < options.runs(); run++) {
            medians.beginRun();
            measureIdle("with links", options.seconds(), medians);
        }
        carryOneMessageEach(medians);
    }

    private void forEachLink(Step step) throws IOException {
        for (SharingTenant owner : owners) {
            for (String stream : STREAMS) {
                for (SharingTenant reader : readers) {
                    step.run(owner, stream, reader);
                }
            }
        }
    }

    private void startLinks(Medians medians) throws Exception {
        double chargedBefore = server.metric("sluice_heap_held_bytes");
        long liveBeforeKb = server.liveKb();
        forEachLink((owner, stream, reader) -> reader.accept(owner, stream, "q"));
        for (SharingTenant owner : owners) {
            SharingTenant.await("running links", () -> owner.offerCount("running"), LINKS_PER_TENANT, 250);
        }
        // By then, every link has ended a poll, and the heap account is up to date.
        Thread.sleep(3_000);
        double charged = server.metric("sluice_heap_held_bytes") - chargedBefore;
        long liveKb = server.liveKb();
        medians.add("live heap of the node", liveKb * 1_024 / 1e6, mb -> Medians.plain(mb) + " MB");
        medians.add("live heap per link", (liveKb - liveBeforeKb) * 1_024.0 / LINK_COUNT, IdleLinks::bytes);
        medians.add("heap account per link", charged / LINK_COUNT, IdleLinks::bytes);
    }

    private static String bytes(double count) {
        return String.format(Locale.ROOT, "%,.0f B", count);
    }

    private void measureIdle(String when, int seconds, Medians medians) throws Exception {
        double entriesBefore = server.metric("sluice_log_last_index");
        CpuWatch cpu = CpuWatch.start(server.node());
        Thread.sleep(TimeUnit.SECONDS.toMillis(seconds));
        medians.add(when + ": node's CPU, of one core", cpu.spent().workNs() / (seconds * 1e9), Medians::percent);
        medians.add(when + ": log entries", server.metric("sluice_log_last_index") - entriesBefore, Medians::plain);
    }

    /** Publishes one message to each stream, and fails unless each reader gets each message once. */
    private void carryOneMessageEach(Medians medians) throws Exception {
        List<SluiceClient> clients = new ArrayList<>();
        List<MeasuringConsumer> receivers = new ArrayList<>();
        try {
            for (SharingTenant reader : readers) {
                SluiceClient client = server.sharedClient(reader.name(), reader.key());
                clients.add(client);
                MeasuringConsumer receiver = new MeasuringConsumer(new DeliveryChecker(0));
                var unused = client.batchConsumer("bench/q", ConsumerOptions.DEFAULT, receiver);
                receivers.add(receiver);
            }
            publishToEachStream();
            for (MeasuringConsumer receiver : receivers) {
                receiver.await(LINKS_PER_TENANT, SharingTenant.WAIT_MS);
            }
            long copiedCount = 0;
            for (SharingTenant reader : readers) {
                copiedCount += reader.usage("published");
            }
            SharingTenant.expect("copied messages", copiedCount, LINK_COUNT);
            medians.add("links that then carried a message", copiedCount, Medians::plain);
        } finally {
            clients.forEach(SluiceClient::close);
        }
    }

    private void publishToEachStream() {
        long number = 0;
        for (SharingTenant owner : owners) {
            try (SluiceClient client = server.sharedClient(owner.name(), owner.key());
                    Publisher publisher = client.publisher("bench")) {
                for (String stream : STREAMS) {
                    publisher
                            .publish(stream, Numbered.message(SharingTenant.SIZE_BYTES, number++, System.nanoTime()))
                            .join();
                }
            }
        }
    }
}
