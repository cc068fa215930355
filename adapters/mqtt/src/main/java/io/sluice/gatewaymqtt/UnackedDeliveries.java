package io.sluice.gatewaymqtt;

import io.netty.buffer.ByteBuf;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.session.DeliveryBuffer.Delivery;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.queuegroups.api.sessionstate.StoredMqttSession;
import it.unimi.dsi.fastutil.ints.Int2ObjectOpenHashMap;
import it.unimi.dsi.fastutil.ints.IntOpenHashSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The deliveries of QoS 1 to one client. In a session that lasts, any node repeats each under the same packet id.
 *
 * <p>A message of the session's own filters has a {@linkplain PacketIds derived} id. If that is taken, or other clients
 * compete for the message, an entry of the session ties an id to it before it is sent.
 */
final class UnackedDeliveries {
    private static final int SENT_BYTES = 40;
    private static final int RESTORED_BYTES = 130;
    private static final int ID_BYTES = 8;
    private static final int MAX_CHANGES = 256;
    private static final long KEY_MASK = (1L << 55) - 1;

    private final SessionContext context;
    private final ExactDeliveries exact;
    private final Runnable pump;
    private final HeapCharge heap;
    private final Int2ObjectOpenHashMap<Message> inFlight = new Int2ObjectOpenHashMap<>(2);
    /** Those in flight that have an entry. */
    private final IntOpenHashSet storedIds = new IntOpenHashSet(0);
    /** Ids of repeated messages, which the client may acknowledge twice. New messages do not get them. */
    private final IntOpenHashSet repeatedIds = new IntOpenHashSet(0);
    /** The entries whose messages have not come again. A key is an identity and its id, so the oldest is first. */
    private final TreeMap<String, Integer> restored = new TreeMap<>();

    private final Int2ObjectOpenHashMap<String> restoredKeys = new Int2ObjectOpenHashMap<>(0);
    private PacketIds ids = new PacketIds(this::isUsed, false, 0);
    private boolean lasting;
    private @Nullable Batch batch;
    private int savingCount;

    /** A message is settled when the client has acknowledged all of its copies. */
    static final class Message {
        private final DeliverySource source;
        private int openCopies;
        private long tag;

        Message(DeliverySource source) {
            this.source = source;
        }
    }

    /**
     * @param packetId 0 for the next one in turn
     * @param identity empty unless the id must be stored
     */
    record Naming(int packetId, String identity) {
        static final Naming ANY = new Naming(0, "");

        boolean isStored() {
            return !identity.isEmpty();
        }
    }

    /** The changes of one turn of the event loop, and the writes that wait for them. */
    private record Batch(Map<String, String> entries, List<Runnable> writes) {}

    /** @param pump runs when packets that waited for their entries are written */
    UnackedDeliveries(SessionContext context, ExactDeliveries exact, Runnable pump) {
        this.context = context;
        this.exact = exact;
        this.pump = pump;
        this.heap = context.link().core.unackedHeap().part(0);
    }

    /** After the deliveries of QoS 2. */
    void restore(StoredMqttSession stored) {
        lasting = context.isKept() || !stored.entries().isEmpty();
        ids = new PacketIds(this::isUsed, lasting, stored.lastPacketId());
        stored.readUnacked((identity, packetId) -> {
            if (exact.uses(packetId)) {
                change(StoredMqttSession.unackedRemoval(packetId));
            } else {
                String key = identity + ' ' + packetId;
                restored.put(key, packetId);
                restoredKeys.put(packetId, key);
            }
        });
        trim();
    }

    int count() {
        return inFlight.size();
    }

    /** Whether a message of this consumer is in flight. */
    boolean has(DeliverySource source) {
        return inFlight.values().stream().anyMatch(message -> source.equals(message.source));
    }

    /** Whether a PUBLISH waits for its entry. Later messages must not overtake it. */
    boolean isSaving() {
        return savingCount > 0;
    }

    private boolean isUsed(int packetId) {
        return inFlight.containsKey(packetId) || restoredKeys.containsKey(packetId) || exact.uses(packetId);
    }

    /** Also for deliveries of QoS 2. */
    int nextPacketId() {
        return ids.nextInTurn();
    }

    /** Chooses the id of a copy, and changes nothing. @param copy 0 for the last one of the message */
    Naming name(Delivery<DeliverySource> next, long offset, int copy, boolean repeated) {
        if (!lasting) {
            return Naming.ANY;
        }
        long position = PacketIds.position(offset);
        boolean own = next.to().isOwn();
        int derived = PacketIds.derived(position, copy);
        boolean derives = own && !isUsed(derived) && (repeated || !repeatedIds.contains(derived));
        if (derives && (!repeated || restored.isEmpty())) {
            return new Naming(derived, "");
        }
        long key = own ? position * Byte.SIZE + copy : sharedKey(next, position);
        String identity = Long.toString(next.run().timestampMs(), Character.MAX_RADIX)
                + Long.toString(key & KEY_MASK, Character.MAX_RADIX);
        Map.Entry<String, Integer> known = repeated ? restored.ceilingEntry(identity + ' ') : null;
        if (known != null && known.getKey().startsWith(identity + ' ')) {
            return new Naming(known.getValue(), identity);
        }
        if (!derives && hasRoom()) {
            return new Naming(0, identity);
        }
        // Without room for its entry, it may get another id after a reconnect. Waiting would shrink the window.
        return new Naming(ids.freeFrom(own ? derived : PacketIds.derived(key, 0)), "");
    }

    /** Messages of a work queue have no position. Those with equal bytes and times can stand for each other. */
    private static long sharedKey(Delivery<DeliverySource> next, long position) {
        CRC32C content = new CRC32C();
        if (next.to().isQueue()) {
            content.update(next.messages().slice(next.at(), next.sizeBytes()));
        }
        long source = Objects.requireNonNull(next.to().filter).text.hashCode();
        return ((source * 31 + next.run().partition()) * 0x9E3779B97F4A7C15L + position) ^ content.getValue() << 23;
    }

    private boolean hasRoom() {
        return storedIds.size() < exact.maxInFlight() && storedIds.size() + exact.entryCount() < exact.maxRestored();
    }

    /** Some entries never get their message again, since it expired or went to another client. */
    private void trim() {
        while (!restored.isEmpty() && restored.size() + storedIds.size() + exact.entryCount() > exact.maxRestored()) {
            int oldest = restored.firstEntry().getValue();
            takeRestored(oldest);
            change(StoredMqttSession.unackedRemoval(oldest));
        }
        charge();
    }

    private boolean takeRestored(int packetId) {
        String key = restoredKeys.remove(packetId);
        return key != null && restored.remove(key) != null;
    }

    /** Notes a copy that is about to be written. @param tag 0 unless it is the last one */
    void add(int packetId, Message message, long tag, boolean repeated) {
        message.openCopies++;
        message.tag = tag;
        inFlight.put(packetId, message);
        if (lasting && repeated && packetId <= PacketIds.DERIVED_COUNT) {
            repeatedIds.add(packetId);
        }
        charge();
    }

    /** Writes the packet, if need be once its entry is stored. */
    void send(int packetId, Naming naming, ByteBuf packet, Reservation room) {
        if (!naming.isStored()) {
            context.writer().deliver(packet);
            room.sent();
            return;
        }
        takeRestored(packetId);
        storedIds.add(packetId);
        trim();
        int bytes = packet.readableBytes();
        savingCount++;
        context.link().wire.chargeUnsent(bytes);
        room.handOver();
        change(StoredMqttSession.unacked(packetId, naming.identity, ids.lastInTurn()))
                .writes
                .add(() -> {
                    savingCount--;
                    context.writer().deliver(packet);
                    context.link().wire.chargeUnsent(-bytes);
                    room.sent();
                });
    }

    /** PUBACK. One for a message that has not come again settles nothing, so that message is still repeated. */
    void acknowledged(int packetId) {
        Message message = inFlight.remove(packetId);
        if (message == null) {
            repeatedIds.remove(packetId);
        } else if (--message.openCopies == 0) {
            message.source.ack(message.tag);
        }
        if (storedIds.remove(packetId) || takeRestored(packetId)) {
            change(StoredMqttSession.unackedRemoval(packetId));
        }
        charge();
    }

    private Batch change(Map<String, String> entries) {
        if (batch != null && batch.entries.size() >= MAX_CHANGES) {
            flush();
        }
        if (batch == null) {
            batch = new Batch(new HashMap<>(), new ArrayList<>());
            context.gateway().atEndOfTurn(this::flush);
        }
        batch.entries.putAll(entries);
        return batch;
    }

    private void flush() {
        Batch due = batch;
        batch = null;
        if (due != null) {
            context.save(due.entries, () -> {
                due.writes.forEach(Runnable::run);
                pump.run();
            });
        }
    }

    /** The connection ends. The entries of its last acknowledgements still go. */
    void saveLastAcks() {
        Batch last = batch;
        batch = null;
        if (last != null && context.isKept()) {
            last.entries.values().removeIf(value -> !value.isEmpty());
            context.tryToChange(last.entries);
        }
    }

    private void charge() {
        heap.set((long) SENT_BYTES * inFlight.size()
                + (long) RESTORED_BYTES * restored.size()
                + (long) ID_BYTES * (storedIds.size() + repeatedIds.size()));
    }
}
