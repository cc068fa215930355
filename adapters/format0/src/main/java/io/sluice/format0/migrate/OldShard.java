package io.sluice.format0.migrate;

import io.sluice.archive.ArchiveWriter;
import io.sluice.archive.Item;
import io.sluice.archive.Item.State;
import io.sluice.format0.Format0Messages;
import io.sluice.format0.migrate.OldJars.Old;
import io.sluice.protocol.DeadLetterReason;
import io.sluice.protocol.MessageFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** A data shard of format 0, replayed by that release, as items of an archive. Bodies are read as they are written. */
final class OldShard {
    private static final String MACHINE = "io.sluice.queuegroups.machine.";
    private static final long CACHE_BYTES = 16 << 20;

    /** Messages of one run are split into items of about this size, so that each fits any log entry. */
    private static final int ITEM_BYTES = 48 << 10;

    private final OldJars jars;
    private final OldReplica replica;
    private final Progress progress;
    private final String name;
    private final Old machine;
    private final Map<Long, Old> entries = new LinkedHashMap<>(16, 0.75f, true);
    private long cachedBytes;
    private long messageCount;

    /** A run with its place in the queue, and its counts. */
    private record Placed(Old run, State state, long notBeforeMs, int deliveries, int failures) {}

    OldShard(OldJars jars, OldReplica replica, String name, Progress progress) throws IOException {
        this.jars = jars;
        this.replica = replica;
        this.name = name;
        this.progress = progress;
        Old type = jars.type(MACHINE + "ShardMachine");
        Old limits = jars.type(MACHINE + "MachineLimits").field("DEFAULT");
        Path snapshot = replica.restoreSnapshot();
        machine = snapshot == null
                ? type.make(limits)
                : type.call("restore", ByteBuffer.wrap(Files.readAllBytes(snapshot.resolve("machine"))), limits);
        Old noEffects = jars.type(MACHINE + "Effects").field("DROP");
        replica.replay((entry, index) -> {
            machine.call("apply", index, entry, noEffects);
            progress.now(() -> name + ": replayed entry " + index + " of " + replica.lastIndex());
        });
        if (machine.number("divergedIndex") != 0) {
            throw new IOException("its state differs from the leader's at entry " + machine.number("divergedIndex"));
        }
    }

    boolean hasMoves() {
        return machine.is("hasMoves");
    }

    long messageCount() {
        return messageCount;
    }

    /** Writes the producers and messages of a group. @param definition the group in the control state */
    void export(String tenant, Old definition, ArchiveWriter archive) throws IOException {
        String address = tenant + ":" + definition.text("name");
        Old group = machine.call("groups").call("find", definition.number("id"));
        if (group.isNull()) {
            throw new IOException("it lacks queue group " + address);
        }
        if (group.number("quarantinedIndex") != 0) {
            progress.step("warning: queue group " + address + " was quarantined; it is migrated as it was then");
        }
        for (Old producer : group.field("producers").field("byName").elements()) {
            // The gateway names anonymous producers with a tilde; no client can open one again.
            if (!producer.text("name").startsWith("~") && producer.number("lastSequence") > 0) {
                archive.write(producer(tenant, definition.text("name"), producer));
            }
        }
        for (Old queue : definition.call("queues").elements()) {
            Old held = group.call("queues").call("find", queue.number("id"));
            if (held.isNull()) {
                throw new IOException("it lacks queue " + address + "/" + queue.text("name"));
            }
            archive.write(content(tenant, definition.text("name"), queue, held.call("counters")));
            String source = deadLetterSource(definition, queue.text("name"));
            forEachRun(held, placed -> write(placed, source, archive));
        }
    }

    /** Format 0 does not know a producer's key. */
    private static Item.Producer producer(String tenant, String group, Old producer) {
        List<Item.Rejected> rejected = producer.call("rejected").elements().stream()
                .map(range -> new Item.Rejected(
                        range.number("first"),
                        range.number("last"),
                        range.call("code").count("wire")))
                .toList();
        return new Item.Producer(
                tenant,
                group,
                producer.text("name"),
                "",
                producer.count("epoch"),
                producer.number("lastSequence"),
                producer.number("outcomeFloor"),
                rejected);
    }

    /** Format 0 has one counter for all dropped messages. A queue that rejects at its bound dropped none for it. */
    private static Item.Content content(String tenant, String group, Old queue, Old counters) {
        long dropped = counters.number("dropped");
        boolean rejects = queue.call("options").text("overflow").equals("REJECT");
        return new Item.Content(
                tenant,
                group,
                queue.text("name"),
                counters.number("expired"),
                rejects ? 0 : dropped,
                rejects ? dropped : 0,
                counters.number("deadLettered"));
    }

    /** Format 0 does not record where a dead letter came from. It is certain if only one queue sends any here. */
    private static String deadLetterSource(Old group, String queue) {
        List<Old> sources = group.call("queues").elements().stream()
                .filter(each -> each.call("options").text("deadLetterQueue").equals(queue))
                .limit(2)
                .toList();
        return sources.size() == 1 ? sources.get(0).text("name") : "";
    }

    private void forEachRun(Old queue, Consumer<Placed> visitor) {
        returned(queue.call("subscription")).forEach(visitor);
        Old log = queue.field("log");
        Consumer<Object> ready = run -> visitor.accept(
                new Placed(jars.wrap(run), State.READY, /* notBeforeMs= */ 0, /* deliveries= */ 0, /* failures= */ 0));
        log.call("ready").call("forEach", ready);
        Map<?, ?> buckets = log.call("delayed").field("buckets").as(Map.class);
        buckets.forEach((dueMs, bucket) -> {
            Consumer<Object> delayed = run -> visitor.accept(
                    new Placed(jars.wrap(run), State.DELAYED, (Long) dueMs, /* deliveries= */ 0, /* failures= */ 0));
            jars.wrap(bucket).call("forEach", delayed);
        });
    }

    /** Each delivery that came back counts as a failure. One that was still unacked does not. */
    private static List<Placed> returned(Old subscription) {
        List<Placed> runs = new ArrayList<>();
        for (Old subscriber : subscription.call("subscribers").elements()) {
            for (Old lease : subscriber.call("leases").elements()) {
                int deliveries = lease.count("deliveryCount");
                runs.add(new Placed(
                        lease.call("run"), State.RETURNED, /* notBeforeMs= */ 0, deliveries, deliveries - 1));
            }
        }
        for (Old waiting : subscription.call("room").call("all").elements()) {
            int deliveries = waiting.count("deliveryCount");
            runs.add(new Placed(
                    waiting.call("run"), State.RETURNED, waiting.number("notBeforeMs"), deliveries, deliveries));
        }
        runs.sort(Comparator.comparingLong(placed -> placed.run().number("position")));
        return runs;
    }

    private void write(Placed placed, String deadLetterSource, ArchiveWriter archive) {
        Old run = placed.run();
        long publishedMs = run.number("publishedMs");
        Item.DeadLetter dead = run.is("moved")
                ? new Item.DeadLetter(
                        deadLetterSource,
                        DeadLetterReason.FAILED.wire(),
                        /* deliveries= */ 0,
                        /* failures= */ 0,
                        publishedMs)
                : null;
        Old slice = messagesOf(run.number("index")).call("slice", run.count("ordinal"), run.count("count"));
        ByteBuffer messages = Format0Messages.toCurrent(slice.as(ByteBuffer.class));
        for (int start = 0, end = 0; start < messages.limit(); start = end) {
            int count = 0;
            do {
                end += MessageFormat.sizeBytes(messages, end);
                count++;
            } while (end < messages.limit() && end - start + MessageFormat.sizeBytes(messages, end) <= ITEM_BYTES);
            try {
                archive.write(new Item.Messages(
                        placed.state(),
                        publishedMs,
                        run.number("expiryMs"),
                        placed.notBeforeMs(),
                        placed.deliveries(),
                        placed.failures(),
                        dead,
                        count,
                        messages.slice(start, end - start)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            messageCount += count;
        }
        progress.now(() -> name + ": exported " + messageCount + " messages");
    }

    private Old messagesOf(long index) {
        Old messages = entries.get(index);
        if (messages == null) {
            messages = jars.type(MACHINE + "EntryMessages").call("of", replica.entry(index));
            cachedBytes += heapBytes(messages);
            for (var oldest = entries.values().iterator(); cachedBytes > CACHE_BYTES && oldest.hasNext(); ) {
                cachedBytes -= heapBytes(oldest.next());
                oldest.remove();
            }
            entries.put(index, messages);
        }
        return messages;
    }

    /** An entry may keep the whole window alive in which it was read. */
    private static long heapBytes(Old messages) {
        return messages.field("entry").as(ByteBuffer.class).capacity() + (64L << 10);
    }
}
