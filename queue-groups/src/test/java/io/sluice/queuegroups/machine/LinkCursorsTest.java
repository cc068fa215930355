package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.Seeds;
import io.sluice.queuegroups.api.DefinedLink;
import io.sluice.queuegroups.api.LinkCursor;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.LinkStep;
import io.sluice.queuegroups.api.command.MoveLinkCursorCommand;
import io.sluice.queuegroups.api.command.OpenProducerCommand;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.PurgeQueueCommand;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The batches and cursors of links, in one group. An outcome is true if the step was taken. */
class LinkCursorsTest {
    private static final long GROUP = 1;
    private static final long QUEUE = 10;
    private static final long LINK = 500;

    private final TwoShards two = new TwoShards((shard, sent) -> {});
    private final long[] sequences = {0, 1, 1};

    LinkCursorsTest() {
        two.raise(FormatFeature.SHARING.since());
        two.group(GROUP, 0);
        two.queue(GROUP, QUEUE, QueueOptions.DEFAULT);
        for (int runner = 1; runner <= 2; runner++) {
            two.apply(new OpenProducerCommand("p" + runner, "key").from(TENANT, GROUP, Harness.ORIGIN, runner));
        }
    }

    private static LinkStep step(long expected, long next) {
        return new LinkStep(LINK, 0, QUEUE, 0, expected, next, 0);
    }

    /** The runners have the epochs 1 and 2. */
    private ShardCommand batch(int runner, LinkStep step, int count) {
        ByteBuffer messages = Messages.encode(Harness.plain(1, count));
        List<PublishCommand.Section> section =
                List.of(new PublishCommand.Section(QUEUE, count, messages.remaining(), 0));
        long first = sequences[runner];
        sequences[runner] += count;
        return new PublishCommand(runner, first, true, section, List.of(), messages, null, null, 0, step, null)
                .from(TENANT, GROUP, Harness.ORIGIN, runner);
    }

    private boolean taken(ShardCommand command) {
        return Harness.only(two.apply(command), ShardEvent.class).stream()
                .allMatch(ShardEvent.Confirmed.class::isInstance);
    }

    private boolean moved(LinkStep step) {
        return taken(new MoveLinkCursorCommand(step).from(TENANT, GROUP, Harness.ORIGIN, 9));
    }

    private LinkCursor cursor(long linkId) {
        return two.of(GROUP).machine.groups().linkCursor(new LinkCursor.Query(GROUP, linkId, 0, 0));
    }

    private long stored() {
        return two.of(GROUP).stats(QUEUE).ready();
    }

    @Test
    void aRetransmissionAndASecondRunnerAddNothing() {
        ShardCommand first = batch(1, step(0, 4), 3);

        assertThat(List.of(taken(first), taken(first), taken(batch(2, step(0, 6), 5)), moved(step(0, 9))))
                .containsExactly(true, true, false, false);
        assertThat(List.of(stored(), cursor(LINK).next())).containsExactly(3L, 4L);
    }

    @Test
    void aRefusedBatchLeavesTheCursorAndAPurgeDoesToo() {
        two.queue(GROUP, QUEUE, QueueOptions.DEFAULT.with(QueueOption.MAX_MESSAGES, 2L));

        assertThat(List.of(taken(batch(1, step(0, 4), 3)), taken(batch(1, step(0, 3), 2))))
                .containsExactly(false, true);
        two.apply(new PurgeQueueCommand(1_000, QUEUE, true).forGroup(TENANT, GROUP));
        assertThat(List.of(stored(), cursor(LINK).next())).containsExactly(0L, 3L);
    }

    @Test
    void aLaterLinkTakesTheSlotAndFencesTheEarlierOne() {
        assertThat(moved(new LinkStep(LINK, 0, QUEUE, 0, 0, 8, 7))).isTrue();
        assertThat(cursor(LINK).missed()).isEqualTo(7);

        assertThat(taken(batch(1, new LinkStep(LINK + 1, 0, QUEUE, 0, 0, 2, 0), 1)))
                .isTrue();
        assertThat(List.of(cursor(LINK), cursor(LINK + 1))).containsExactly(LinkCursor.NONE, new LinkCursor(2, 0, 0));
        assertThat(List.of(taken(batch(2, step(0, 2), 1)), moved(step(8, 9)))).containsOnly(false);
    }

    @Test
    void aStepNeedsTheQueueThatItNames() {
        two.queue(GROUP, QUEUE + 1, QueueOptions.DEFAULT);
        assertThat(taken(batch(1, new LinkStep(LINK, 0, QUEUE + 1, 0, 0, 2, 0), 1)))
                .isFalse();
        two.keep(GROUP, QUEUE);
        assertThat(List.of(taken(batch(1, step(0, 2), 1)), moved(step(0, 2)))).containsOnly(false);
    }

    @Test
    void aRecoveryLowersTheCursorToTheEndOfItsSourceAndDropsThatOfAnUnknownLink() {
        two.group(2, 1);
        two.queue(2, 20, QueueOptions.DEFAULT.with(Map.of("form", "stream")));
        assertThat(moved(step(0, 9))).isTrue();
        OfflineStreams offline = new OfflineStreams(
                two.shards.stream().map(shard -> shard.machine).toList());

        assertThat(offline.lowerLinkCursors(List.of(new DefinedLink(LINK, "the link", Map.of(0, 20L)))))
                .hasSize(1);
        assertThat(cursor(LINK).next()).isEqualTo(1);
        assertThat(offline.lowerLinkCursors(List.of())).isEmpty();
        assertThat(cursor(LINK)).isEqualTo(LinkCursor.NONE);
    }

    @Test
    void twoRunnersWithOutdatedCursorsStoreEachOffsetOnceThroughRestartsAndMoves() {
        Seeds.run(1, 5, seed -> new LinkCursorsTest().simulate(new Random(seed)));
    }

    private void simulate(Random random) {
        long[] known = new long[3];
        for (int i = 0; i < 120; i++) {
            int runner = 1 + random.nextInt(2);
            int count = 1 + random.nextInt(4);
            long next = Math.max(1, known[runner]) + count;
            boolean current = known[runner] == cursor(LINK).next();
            assertThat(taken(batch(runner, step(known[runner], next), count))).isEqualTo(current);
            known[runner] = cursor(LINK).next();
            if (random.nextInt(15) == 0) {
                two.move(GROUP, () -> {});
            } else if (random.nextInt(8) == 0) {
                two.of(GROUP).restart();
            }
            assertThat(stored()).isEqualTo(cursor(LINK).next() - 1);
        }
    }
}
