package io.sluice.jet;

import com.hazelcast.function.SupplierEx;
import com.hazelcast.jet.core.Processor;
import com.hazelcast.jet.core.ProcessorMetaSupplier;
import com.hazelcast.jet.core.ProcessorSupplier;
import com.hazelcast.jet.pipeline.Sink;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.jet.pipeline.Sources;
import com.hazelcast.jet.pipeline.StreamSource;
import io.sluice.client.ClientOptions;
import io.sluice.client.SluiceUrl;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.StartPosition;
import java.io.Serializable;

/**
 * Makes the sources and sinks of one tenant. The native timestamp of a record is the time of its publishing.
 *
 * @param options called on each member that connects, so it can take the key from that member's environment
 */
public record SluiceJet(SupplierEx<ClientOptions.Builder> options) implements Serializable {
    /** The URL becomes part of the job, which the Hazelcast cluster stores. */
    public static SluiceJet of(String url) {
        var unused = SluiceUrl.parse(url);
        return new SluiceJet(() -> ClientOptions.builder().url(url));
    }

    /**
     * Reads a stream exactly once: its offset is part of each snapshot. One member reads; {@code rebalance} and {@code
     * groupingKey} spread the work.
     *
     * @param start holds for a job without a snapshot; {@code LATEST} is the time of this call
     */
    public StreamSource<SluiceRecord> stream(String queue, StartPosition start) {
        boolean now = start.equals(StartPosition.LATEST) || start.equals(StartPosition.DEFAULT);
        String first = (now ? StartPosition.time(System.currentTimeMillis()) : start).toString();
        return Sources.streamFromProcessorWithWatermarks(
                "sluice-stream(" + QueueAddress.of(queue) + ")",
                true,
                policy -> ProcessorMetaSupplier.forceTotalParallelismOne(ProcessorSupplier.of(
                        () -> new ReadingProcessor(new MemberClient(options), queue, first, policy))));
    }

    /** Reads a work queue on all members, at least once: a message is acked when a snapshot covers it. */
    public StreamSource<SluiceRecord> queue(String queue) {
        return Sources.streamFromProcessorWithWatermarks(
                "sluice-queue(" + QueueAddress.of(queue) + ")",
                true,
                policy -> onEachMember(() -> new ReadingProcessor(new MemberClient(options), queue, null, policy)));
    }

    /** As {@link #sink(String, String)}, with the queue {@code positions}. */
    public Sink<SluiceRecord> sink(String queue) {
        return sink(queue, "positions");
    }

    /**
     * Publishes with the guarantee of the job. Under {@code EXACTLY_ONCE} records wait for the next snapshot.
     *
     * @param positions name of a state queue in the same group, which only {@code EXACTLY_ONCE} needs
     */
    public Sink<SluiceRecord> sink(String queue, String positions) {
        String address = new QueueAddress(QueueAddress.of(queue).group(), positions).toString();
        return Sinks.fromProcessor(
                "sluice-sink(" + queue + ")",
                onEachMember(() -> new PublishingProcessor(new MemberClient(options), queue, address)));
    }

    private static ProcessorMetaSupplier onEachMember(SupplierEx<Processor> processor) {
        return ProcessorMetaSupplier.preferLocalParallelismOne(processor);
    }
}
