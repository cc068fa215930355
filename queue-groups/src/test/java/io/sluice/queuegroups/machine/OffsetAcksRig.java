package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.ORIGIN;
import static io.sluice.queuegroups.machine.Harness.TENANT;

import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.OriginSection;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.MessageAlias;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.api.command.AckOffsetsCommand;
import io.sluice.queuegroups.api.command.AckOffsetsCommand.Problem;
import io.sluice.queuegroups.api.command.AckOffsetsCommand.Range;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.machine.Clients.Taker;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** One stream with {@code keepUnacked}, and acks by offset. The number of a message is its offset. */
abstract class OffsetAcksRig {
    static final long QUEUE = 10;
    static final QueueOptions STREAM =
            QueueOptions.DEFAULT.with(Map.of("form", "stream", "keepUnacked", true, "maxDeliveries", 1_000_000));

    private static final long CALLER = 5_000;

    final Harness h = new Harness();
    final Clients clients = new Clients(h);
    long published;

    OffsetAcksRig() {
        h.nowMs = 1_700_000_000_000L;
        h.apply(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
        define(Map.of());
    }

    final void define(Map<String, ?> options) {
        clients.take(h.queueAsLeader(QUEUE, STREAM.with(options), 0));
    }

    void publish(int count) {
        clients.send(QUEUE, Harness.plain(published + 1, count));
        published += count;
    }

    void publishKeys(String... keys) {
        List<Messages.Spec> messages = new ArrayList<>();
        for (String key : keys) {
            messages.add(new Messages.Spec(++published, key, 0, 0, 8));
        }
        clients.send(QUEUE, messages);
        TestSelectorScanner.settle(clients);
    }

    /** A scheduled message enters the stream. */
    void arrive(long alias) {
        Message message = Message.of(ByteBuffer.allocate(8).putLong(++published).array())
                .withOrigin(new OriginSection(OriginSection.PULSAR, new byte[0]));
        clients.send(QUEUE, MessageAlias.attachTo(MessageWriter.toBuffer(message), alias));
    }

    Taker join(String name, SubscriptionMode mode, int prefetch) {
        SubscriptionSpec spec = new SubscriptionSpec(name, "", true).withMode(mode);
        Taker taker = clients.subscribe(QUEUE, prefetch, spec.withStart(StartPosition.EARLIEST));
        TestSelectorScanner.settle(clients);
        return taker;
    }

    Taker join(String name, int prefetch) {
        return join(name, SubscriptionMode.SHARED, prefetch);
    }

    static ShardCommand acking(Taker through, boolean cumulative, List<Range> ranges, List<Long> aliases) {
        return new AckOffsetsCommand(through.sender, through.consumerEpoch, cumulative, ranges, aliases)
                .from(TENANT, GROUP, ORIGIN, CALLER);
    }

    static ShardCommand acking(Taker through, long... offsets) {
        List<Range> ranges = LongStream.of(offsets)
                .mapToObj(each -> new Range(each, each + 1))
                .toList();
        return acking(through, false, ranges, List.of());
    }

    List<Problem> problemsOf(ShardCommand command) {
        long response = Harness.only(clients.apply(command), ShardEvent.Decided.class)
                .getFirst()
                .response();
        TestSelectorScanner.settle(clients);
        return Stream.of(Problem.values())
                .filter(each -> (response & each.bit()) != 0)
                .toList();
    }

    List<Problem> ack(Taker through, long... offsets) {
        return problemsOf(acking(through, offsets));
    }

    List<Problem> ackAlias(Taker through, long alias) {
        return problemsOf(acking(through, false, List.of(), List.of(alias)));
    }

    SubscriptionStats stats(String name) {
        return h.machine.queues().subscriptions(GROUP, QUEUE, "", 10).stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    List<Long> drain(Taker taker) {
        List<Long> all = new ArrayList<>();
        while (!taker.ids().isEmpty()) {
            all.addAll(taker.ids());
            taker.ackAll();
            TestSelectorScanner.settle(clients);
        }
        return all;
    }
}
