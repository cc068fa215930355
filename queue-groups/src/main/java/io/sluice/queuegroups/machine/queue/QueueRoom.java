package io.sluice.queuegroups.machine.queue;

import io.sluice.protocol.OverflowPolicy;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.queue.keyed.StateUpdate;
import io.sluice.queuegroups.machine.queue.messages.MessageLoad;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.queue.topic.TopicMessageList;
import io.sluice.queuegroups.machine.queue.topic.TopicMessageLists;
import io.sluice.queuegroups.machine.queue.work.WorkBacklog;
import io.sluice.queuegroups.machine.store.StateTable;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Measures the room in a queue against the need of a waiting message, for {@link RoomClaims}. Changes no state. */
sealed interface QueueRoom {

    static QueueRoom of(Queue queue, Queues queues) {
        if (queue instanceof StateQueue state) {
            return new OfState(state.definition(), state.table());
        }
        return queue instanceof TopicQueue topic
                ? new OfTopic(topic.lists())
                : new OfWork(queue.definition(), Objects.requireNonNull(queue.backlog()), queues);
    }

    /** Returns what a message needs that the queue has just refused. */
    RoomNeed needOf(NewRun single, ByteBuffer entry);

    boolean satisfies(RoomNeed need);

    /** Whether the queue may make room by removing expired messages for which no tick is due. Only for queries. */
    default boolean mayExpireFor(RoomNeed need, long nowMs) {
        return false;
    }

    /** Whether a new message would take some of the room that is needed. */
    boolean competes(NewRun single, ByteBuffer entry, RoomNeed need);

    private static long neededBytes(NewRun single) {
        return single.oversized() ? 1 : single.countedBytes();
    }

    /** All messages of a work queue compete for its room. */
    record OfWork(QueueDefinition definition, WorkBacklog backlog, Queues queues) implements QueueRoom {
        @Override
        public RoomNeed needOf(NewRun single, ByteBuffer entry) {
            return new RoomNeed(1, neededBytes(single), List.of());
        }

        @Override
        public boolean satisfies(RoomNeed need) {
            return backlog.limits().canTake(1, need.bytes())
                    || backlog.backgroundWork().canResumeShrinking()
                    || definition.overflow() == OverflowPolicy.DEAD_LETTER && canDeadLetterFor(need);
        }

        private boolean canDeadLetterFor(RoomNeed need) {
            MessageLoad excess = backlog.limits().excess(new MessageLoad(1, need.bytes()));
            if (excess == null || !definition.hasDeadLetterQueue()) {
                return excess != null;
            }
            WorkBacklog deadLetters = queues.backlog(definition.deadLetterQueueId());
            return deadLetters != null && deadLetters.limits().canTake(excess.messages(), excess.bytes());
        }

        @Override
        public boolean competes(NewRun single, ByteBuffer entry, RoomNeed need) {
            return true;
        }
    }

    /** Each message list of a topic has its own room, so messages for other filters do not compete. */
    record OfTopic(TopicMessageLists lists) implements QueueRoom {
        private static final int MAX_LISTS = 16;

        @Override
        public RoomNeed needOf(NewRun single, ByteBuffer entry) {
            long bytes = neededBytes(single);
            return new RoomNeed(
                    1,
                    bytes,
                    listsOf(single, entry)
                            .filter(list -> !list.hasRoomFor(1, bytes))
                            .map(list -> list.id)
                            .sorted()
                            .limit(MAX_LISTS)
                            .toList());
        }

        private Stream<TopicMessageList> listsOf(NewRun single, ByteBuffer entry) {
            return lists.route(List.of(single), entry).get(0).lists().stream();
        }

        private Stream<TopicMessageList> listsOf(RoomNeed need) {
            return need.listIds().stream().filter(lists::contains).map(lists::get);
        }

        @Override
        public boolean satisfies(RoomNeed need) {
            return listsOf(need).allMatch(list -> list.hasRoomFor(1, need.bytes()));
        }

        @Override
        public boolean mayExpireFor(RoomNeed need, long nowMs) {
            return listsOf(need).anyMatch(list -> list.mayHaveExpired(nowMs));
        }

        @Override
        public boolean competes(NewRun single, ByteBuffer entry, RoomNeed need) {
            // While another list holds the waiting message up, a list with room keeps only enough for that message.
            boolean entersNow = satisfies(need);
            return listsOf(single, entry)
                    .filter(list -> need.listIds().contains(list.id))
                    .anyMatch(list -> entersNow || !list.hasRoomFor(2, need.bytes() + single.countedBytes()));
        }
    }

    /** Only new message keys compete in a state queue. No consumer frees room there, so updates must not wait. */
    record OfState(QueueDefinition definition, StateTable table) implements QueueRoom {
        @Override
        public RoomNeed needOf(NewRun single, ByteBuffer entry) {
            StateUpdate update = StateUpdate.of(single, entry);
            long before = valueBytes(update);
            long addedBytes = single.oversized() ? 1 : Math.max(0, update.valueBytes() - before);
            return new RoomNeed(before == 0 ? 1 : 0, addedBytes, List.of());
        }

        private long valueBytes(StateUpdate update) {
            return StateQueue.valueBytes(table.find(update.key()));
        }

        @Override
        public boolean satisfies(RoomNeed need) {
            long maxKeys = definition.maxMessages();
            long maxBytes = definition.maxBytes();
            return (need.messages() == 0 || maxKeys == 0 || table.keyCount() < maxKeys)
                    && (need.bytes() == 0 || maxBytes == 0 || table.valueBytes() + need.bytes() <= maxBytes);
        }

        @Override
        public boolean competes(NewRun single, ByteBuffer entry, RoomNeed need) {
            StateUpdate update = StateUpdate.of(single, entry);
            return update.valueBytes() > 0 && valueBytes(update) == 0;
        }
    }
}
