package io.sluice.benchmark.sharing;

import io.sluice.benchmark.load.MeasuringConsumer;
import io.sluice.benchmark.load.Pair;
import io.sluice.benchmark.measure.Measurement;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Server;
import io.sluice.client.BatchHandler;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.PublishCallback;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.sluice.protocol.StartPosition;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** A link and a Java client copy the same backlog in turn. Then single messages show the delay that a link adds. */
record LinkRate(Server server) implements Measurement {
    private static final int LOW_RATE = 200;
    private static final int CHECK_EVERY_MS = 10;
    private static final List<Backlog> BACKLOGS = List.of(
            new Backlog("batched", 1_000_000, SharingTenant.BATCHED),
            new Backlog("single", 200_000, SharingTenant.SINGLY));
    private static final ConsumerOptions LARGE_PREFETCH =
            ConsumerOptions.DEFAULT.withPrefetch(50_000, 16 << 20).withCallbacksOnEventLoop(true);

    /** It holds the whole prefetch, so a publish on the consumer's event loop never waits. */
    private static final PublisherOptions LARGE_WINDOW = SharingTenant.BATCHED.withWindow(1 << 16, 32 << 20);

    private record Backlog(String stream, int count, PublisherOptions publishing) {}

    @Override
    public void run(Options options, Warmup warmup, Medians medians) throws Exception {
        SharingTenant owner = SharingTenant.create(server, "owner");
        SharingTenant reader = SharingTenant.create(server, "reader");
        for (Backlog backlog : BACKLOGS) {
            owner.fill(backlog.stream, backlog.count, backlog.publishing);
            owner.offer(backlog.stream, reader, true);
        }
        try (SluiceClient source = owner.connect();
                SluiceClient target = reader.connect()) {
            Copies copies = new Copies(owner, reader, source, target);
            warmup.run(seconds -> {
                long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
                do {
                    copies.compare(new Medians(""));
                } while (System.nanoTime() - endNs < 0);
            });
            for (int run = 0; run < options.runs(); run++) {
                medians.beginRun();
                copies.compare(medians);
            }
        }
        measureDelay(options, medians);
    }

    /** @param source a client of the owner @param target a client of the reader */
    private record Copies(SharingTenant owner, SharingTenant reader, SluiceClient source, SluiceClient target) {
        void compare(Medians medians) throws Exception {
            for (Backlog backlog : BACKLOGS) {
                double client = byClient(backlog);
                checkAndRemoveCopy(backlog);
                double link = byLink(backlog);
                checkAndRemoveCopy(backlog);
                medians.add(backlog.stream + ": link", link, Medians::rate);
                medians.add(backlog.stream + ": Java client", client, Medians::rate);
                medians.add(backlog.stream + ": link ÷ Java client", link / client, Medians::plain);
                Report.progress(backlog.stream + ": link " + Medians.rate(link) + ", client " + Medians.rate(client));
            }
        }

        private double byLink(Backlog backlog) throws Exception {
            long startNs = System.nanoTime();
            reader.accept(owner, backlog.stream, "q");
            double rate = awaitCopy(backlog, startNs);
            reader.removeLink(owner, backlog.stream);
            return rate;
        }

        private double byClient(Backlog backlog) throws Exception {
            long startNs = System.nanoTime();
            try (Publisher publisher = target.publisher("bench", LARGE_WINDOW)) {
                var consumer = source.batchConsumer(
                        "bench/" + backlog.stream, LARGE_PREFETCH.withStart(StartPosition.EARLIEST), copier(publisher));
                try (consumer) {
                    return awaitCopy(backlog, startNs);
                }
            }
        }

        /** Acks a batch after the confirm of its last message. The check of the copy finds a rejected message. */
        private static BatchHandler copier(Publisher publisher) {
            PublishCallback ignore = (sequence, rejection) -> {};
            return batch -> {
                int left = batch.count();
                for (Delivery delivery : batch) {
                    left--;
                    publisher.publish(
                            "q",
                            Message.of(delivery.body()),
                            left > 0 ? ignore : (sequence, rejection) -> batch.ackAll());
                }
            };
        }

        /** Returns the messages a second. */
        private double awaitCopy(Backlog backlog, long startNs) throws Exception {
            SharingTenant.await("copied messages", this::heldCount, backlog.count, CHECK_EVERY_MS);
            return backlog.count * 1e9 / (System.nanoTime() - startNs);
        }

        private long heldCount() throws Exception {
            JsonObject queue = reader.server().queue(reader.name(), "q");
            return queue.getLong("depth") + queue.getLong("unacked");
        }

        private void checkAndRemoveCopy(Backlog backlog) throws Exception {
            MeasuringConsumer receiver = new MeasuringConsumer();
            receiver.record(false);
            var consumer = target.batchConsumer("bench/q", LARGE_PREFETCH, receiver);
            try (consumer) {
                receiver.await(backlog.count, SharingTenant.WAIT_MS);
                SharingTenant.await("acks", () -> backlog.count - heldCount(), backlog.count, CHECK_EVERY_MS);
            }
            checkOnceAndInOrder(receiver);
        }
    }

    private static void checkOnceAndInOrder(MeasuringConsumer receiver) {
        SharingTenant.expect("duplicates in the copy", receiver.checker().doubled(), 0);
        SharingTenant.expect("copies out of order", receiver.checker().outOfOrder(), 0);
    }

    private void measureDelay(Options options, Medians medians) throws Exception {
        SharingTenant owner = SharingTenant.create(server, "steady-owner").onStandardPlan();
        SharingTenant reader = SharingTenant.create(server, "steady-reader").onStandardPlan();
        server.define(owner.name(), "events", JsonObject.of("form", "stream"));
        owner.offer("events", reader, true);
        reader.accept(owner, "events", "q");
        MeasuringConsumer copy = new MeasuringConsumer();
        try (Pair own = new Pair(server, owner.name(), owner.key(), "events", SharingTenant.SIZE_BYTES);
                SluiceClient client = reader.connect()) {
            var unused = client.batchConsumer("bench/q", LARGE_PREFETCH, copy);
            // The backlogs have not warmed the path of single messages.
            measureDelay(own, copy, 10 * LOW_RATE, options.seconds(), new Medians(""));
            for (int run = 0; run < options.runs(); run++) {
                medians.beginRun();
                measureDelay(own, copy, LOW_RATE, options.seconds(), medians);
            }
            own.check();
            checkOnceAndInOrder(copy);
        }
    }

    private static void measureDelay(Pair own, MeasuringConsumer copy, int perSecond, int seconds, Medians medians)
            throws InterruptedException {
        Histogram direct = own.receiver().latency();
        direct.reset();
        copy.latency().reset();
        own.sender().steady(perSecond, TimeUnit.SECONDS.toNanos(seconds));
        own.settle();
        copy.await(own.sender().published(), SharingTenant.WAIT_MS);
        for (int percentile : new int[] {50, 99}) {
            String name = perSecond + " msg/s, p" + percentile + ": ";
            long directNs = direct.getValueAtPercentile(percentile);
            long linkedNs = copy.latency().getValueAtPercentile(percentile);
            medians.add(name + "the owner's consumer", directNs, Medians::millis);
            medians.add(name + "the reader's consumer", linkedNs, Medians::millis);
            medians.add(name + "added by the link", linkedNs - directNs, Medians::millis);
        }
    }
}
