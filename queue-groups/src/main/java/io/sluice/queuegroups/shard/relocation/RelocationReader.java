package io.sluice.queuegroups.shard.relocation;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.api.command.RelocateCommand;
import io.sluice.queuegroups.machine.store.LiveRun;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader.Mode;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader.Wanted;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads live messages from the log, each entry once, and packs them into RELOCATE commands. Each command is for one
 * queue, and has a limited size. From format version 3 on, a run that lies within a run of an earlier queue shares that
 * run's copy.
 *
 * <p>Use an instance only once.
 */
final class RelocationReader {

    /** Limits the work of one command. */
    private static final int MAX_OTHER_QUEUES = 256;

    private static final int RANGE_BYTES = 16;

    private final List<LiveRun> runs;
    private final int maxCommandBytes;
    private final int version;
    private final boolean inAnyOrder;
    /** The lane of each run whose command is for one lane only. */
    private final Map<LiveRun, Integer> laneIds = new HashMap<>();

    private final List<Draft> drafts = new ArrayList<>();
    private final TreeMap<Long, Copy> copiesByPlace = new TreeMap<>();

    /** One command. */
    private final class Draft {
        /** Names its queue. */
        final LiveRun first;

        final List<MessageRange> moves = new ArrayList<>();
        final List<byte[]> bodies = new ArrayList<>();
        final Set<Long> otherQueueIds = new TreeSet<>();
        /** The location after each range in {@link #moves}, by the location of its first message. */
        final TreeMap<Long, Long> ends = new TreeMap<>();

        int bodyBytes;

        Draft(LiveRun first) {
            this.first = first;
        }

        /**
         * Returns whether the run fits into this command. A message list may contain a message twice, but a command
         * must not.
         */
        boolean takes(LiveRun run, int moreBytes) {
            Map.Entry<Long, Long> before = ends.lowerEntry(place(run) + run.count());
            return first.queueId() == run.queueId()
                    && first.groupId() == run.groupId()
                    && laneOf(first) == laneOf(run)
                    && bodyBytes + moreBytes + (long) RANGE_BYTES * moves.size() <= maxCommandBytes
                    && (before == null || before.getValue() <= place(run));
        }

        ShardCommand command() {
            ByteBuffer messages = ByteBuffer.allocate(bodyBytes);
            bodies.forEach(messages::put);
            return new RelocateCommand(
                            first.queueId(),
                            moves,
                            messages.flip(),
                            List.copyOf(otherQueueIds),
                            inAnyOrder,
                            laneOf(first))
                    .forGroup(first.tenantId(), first.groupId());
        }
    }

    private record Copy(long endPlace, Draft draft) {}

    /**
     * Creates a reader.
     *
     * @param runs sorted by index and ordinal for each queue, as {@code GroupQueries.liveRuns} returns them
     * @param version the format version in force in the shard
     */
    RelocationReader(List<LiveRun> runs, int maxCommandBytes, int version) {
        this(runs, maxCommandBytes, version, false);
    }

    private RelocationReader(List<LiveRun> runs, int maxCommandBytes, int version, boolean inAnyOrder) {
        this.runs = runs;
        this.maxCommandBytes = maxCommandBytes;
        this.version = version;
        this.inAnyOrder = inAnyOrder;
    }

    /** The copies keep the order of these runs, wherever the originals are. */
    static RelocationReader inOrder(List<LiveRun> runs, int maxCommandBytes) {
        return new RelocationReader(runs, maxCommandBytes, FormatFeature.INDEX_PAGES.since(), true);
    }

    /** Limits the commands for these runs to the ready messages of one lane. Call it before {@link #read}. */
    void limitToLane(List<LiveRun> ofLane, int laneId) {
        ofLane.forEach(run -> laneIds.put(run, laneId));
    }

    private int laneOf(LiveRun run) {
        return laneIds.getOrDefault(run, RelocateCommand.WHOLE_QUEUE);
    }

    /** Completes on any thread. */
    Future<List<ShardCommand>> read(StoredMessageReader reader) {
        List<Wanted> wanted = runs.stream()
                .map(RelocationReader::wanted)
                .distinct()
                .sorted(Comparator.comparingLong(Wanted::index))
                .toList();
        Map<Wanted, byte[]> read = new HashMap<>();
        return reader.read(wanted, Mode.ACROSS_TENANTS, (at, messages) -> keep(wanted.get(at), messages, read))
                .map(done -> commands(read));
    }

    private static Wanted wanted(LiveRun run) {
        return new Wanted(run.tenantId(), run.index(), run.firstOrdinal(), run.count());
    }

    private static long place(LiveRun run) {
        return MessageRange.location(run.index(), run.firstOrdinal());
    }

    private static boolean keep(Wanted wanted, @Nullable ByteBuffer messages, Map<Wanted, byte[]> read) {
        if (messages != null) {
            byte[] bytes = new byte[messages.remaining()];
            messages.get(bytes);
            read.put(wanted, bytes);
        }
        return true;
    }

    private List<ShardCommand> commands(Map<Wanted, byte[]> read) {
        for (LiveRun run : runs) {
            byte[] messages = read.get(wanted(run));
            if (messages != null && !(FormatFeature.SHARED_RELOCATION.isIn(version) && share(run))) {
                add(run, messages);
            }
        }
        return drafts.stream().map(Draft::command).toList();
    }

    /** Adds the run's queue to a command that has all its messages. Returns false if there is none. */
    private boolean share(LiveRun run) {
        Map.Entry<Long, Copy> copy = copiesByPlace.floorEntry(place(run));
        if (copy == null || copy.getValue().endPlace < place(run) + run.count()) {
            return false;
        }
        Draft draft = copy.getValue().draft;
        if (draft.first.groupId() == run.groupId() && draft.otherQueueIds.size() < MAX_OTHER_QUEUES) {
            draft.otherQueueIds.add(run.queueId());
            return true;
        }
        return false;
    }

    private void add(LiveRun run, byte[] messages) {
        Draft draft = drafts.isEmpty() ? null : drafts.get(drafts.size() - 1);
        if (draft == null || !draft.takes(run, messages.length)) {
            draft = new Draft(run);
            drafts.add(draft);
        }
        draft.moves.add(new MessageRange(run.index(), run.firstOrdinal(), run.count()));
        draft.bodies.add(messages);
        draft.bodyBytes += messages.length;
        draft.ends.put(place(run), place(run) + run.count());
        copiesByPlace.put(place(run), new Copy(place(run) + run.count(), draft));
    }
}
