package io.sluice.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.Stamp;
import io.sluice.protocol.frame.Ack;
import io.sluice.protocol.frame.Heartbeat;
import io.sluice.protocol.frame.Publish;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.MarkCommand;
import io.sluice.queuegroups.api.command.PayloadReader;
import io.sluice.queuegroups.api.transaction.StepOutcome;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.sluice.queuegroups.api.transaction.TransactionStep.Kind;
import io.sluice.queuegroups.bus.ShardAsk;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The checks of Kafka's transactions find a node that breaks a promise. */
class PlantedTransactionFaultsTest {
    private Cluster cluster;
    private SimStepLink.Adapter adapter = SimStepLink.Adapter.SOUND;

    @BeforeEach
    void makeCluster(@TempDir Path folder) {
        cluster = new Cluster(1, folder);
        cluster.patienceMs = 8_000;
    }

    @Test
    void abortThatCommits() {
        misread(Kind.ABORT, step -> TransactionStep.end(step.name(), step.writer(), step.number(), true));

        sees(
                "aborted read: the reader on",
                "aborted read: the durable subscription",
                "aborted read: the consumer group");
    }

    @Test
    void commitThatAborts() {
        misread(Kind.COMMIT, step -> TransactionStep.end(step.name(), step.writer(), step.number(), false));

        sees("lost commit: the replay", "lost commit: the cursor");
    }

    @Test
    void siblingThatAbortsACommit() {
        cluster.bus.altered = body -> {
            if (!(body instanceof ShardAsk.Define define) || define.command().type() != CommandType.MARK) {
                return List.of(body);
            }
            ShardCommand command = define.command();
            MarkCommand aborts = new MarkCommand(MarkCommand.read(new PayloadReader(command)).markers().stream()
                    .map(each -> each.kind() == MarkCommand.Kind.COMMIT
                            ? new MarkCommand.Marker(
                                    each.serial(), MarkCommand.Kind.ABORT, each.writer(), each.number())
                            : each)
                    .toList());
            return List.of(new ShardAsk.Define(aborts.forGroup(command.tenantId(), command.groupId())));
        };

        sees("torn commit: the replay");
    }

    @Test
    void partitionThatStoresARepeatedBatch() {
        cluster.misread =
                frame -> frame instanceof Publish batch && batch.stamp().transactional()
                        ? new Publish(
                                batch.handle(),
                                batch.flags(),
                                batch.firstSequence(),
                                batch.sections(),
                                List.of(),
                                batch.messages(),
                                List.of(),
                                new Stamp(cluster.world.nowNs(), 0, 0, true))
                        : frame;

        sees("duplicate: the replay", " and at ");
    }

    @Test
    void transactionThatOutlivesItsTimeout() {
        misread(
                Kind.INIT,
                step -> TransactionStep.init(
                        step.name(), step.writer(), step.number(), TransactionStep.MAX_TIMEOUT_MS));

        sees("stalled reader: the reader on");
    }

    @Test
    void subscriptionThatStopsDelivering() {
        cluster.misread = frame -> frame instanceof Ack ? new Heartbeat() : frame;

        sees("stalled reader: the durable subscription");
    }

    /** The node asks again by itself, so an end needs no client that is still there. */
    @Test
    void lateEndThatEndsTheNextTransaction() {
        adapter = (step, session) -> session.apply(step)
                .compose(outcome -> step.kind() == Kind.COMMIT && outcome.status() == StepOutcome.Status.AGAIN
                        ? session.apply(TransactionStep.end(step.name(), step.writer(), outcome.number(), true))
                        : Future.succeededFuture(outcome));
        cluster.begin(List.of(in -> new KafkaTransactionWorkload(in, adapter)));
        cluster.patienceMs = 180_000;

        assertThat(cluster.runUntil(() -> cluster.world.violations.toString().contains("aborted read")))
                .isTrue();
    }

    private void misread(Kind kind, UnaryOperator<TransactionStep> fault) {
        adapter = (step, session) -> session.apply(step.kind() == kind ? fault.apply(step) : step);
    }

    private void sees(String... violations) {
        cluster.begin(List.of(in -> new KafkaTransactionWorkload(in, adapter)));
        cluster.settle();
        assertThat(String.join("\n", cluster.world.violations)).contains(violations);
    }
}
