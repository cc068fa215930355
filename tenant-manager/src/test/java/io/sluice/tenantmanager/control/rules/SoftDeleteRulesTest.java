package io.sluice.tenantmanager.control.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.sluice.protocol.FormatVersion;
import io.sluice.queuegroups.api.DefinedStream;
import io.sluice.queuegroups.api.DurablePage;
import io.sluice.queuegroups.api.SurvivingGroup;
import io.sluice.queuegroups.api.command.SoftDeleteSubscriptionCommand;
import io.sluice.queuegroups.api.command.SoftDeleteSubscriptionCommand.Step;
import io.sluice.tenantmanager.control.Commands;
import io.sluice.tenantmanager.control.ControlMachine;
import io.sluice.tenantmanager.control.EntryCodec;
import io.sluice.tenantmanager.control.SnapshotFile;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.ControlResult.Done;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.ImportStep;
import io.sluice.tenantmanager.control.command.NodeCommand;
import io.sluice.tenantmanager.control.command.OffboardingCommand;
import io.sluice.tenantmanager.control.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.identity.ClientTrust;
import io.sluice.tenantmanager.control.limits.CompressionChoice;
import io.sluice.tenantmanager.control.limits.LimitPatch;
import io.sluice.tenantmanager.control.limits.LimitSettings;
import io.sluice.tenantmanager.control.placement.ShardTask;
import io.sluice.tenantmanager.control.placement.ShardTask.Kind;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.DeletedItem;
import io.sluice.tenantmanager.control.tenants.GroupStorage;
import io.sluice.tenantmanager.control.tenants.KeptContents;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each command is followed by a snapshot, from which the next one starts. */
class SoftDeleteRulesTest {
    private ControlState state = new ControlState();
    private long index;
    private List<ShardTask> told = List.of();

    @TempDir
    Path folder;

    @BeforeEach
    void form() throws IOException {
        apply(new NodeCommand.EnterNode("n1", FormatVersion.NEWEST, List.of("n1"), 2, 1, List.of(), false));
        apply(Commands.tenant(
                "acme",
                Commands.group(
                        "a",
                        Commands.queue("dead"),
                        new ControlCommand.QueueSpec("q", Map.of("deadLetterQueue", "dead"), Map.of()))));
    }

    private ControlResult apply(ControlCommand command) throws IOException {
        EntryCodec codec = new EntryCodec();
        ControlResult result = new ControlMachine(state)
                .apply(++index, codec.decode(codec.encode(Commands.entry(index, command))))
                .result();
        told = List.copyOf(state.tasks().values());
        while (!state.tasks().isEmpty()) {
            new ControlMachine(state)
                    .apply(
                            ++index,
                            Commands.entry(
                                    index,
                                    new ControlCommand.ConfirmTasks(
                                            List.copyOf(state.tasks().keySet()))));
        }
        Path snapshot = Files.createDirectory(folder.resolve("s" + index));
        new SnapshotFile().capture(state).write(snapshot);
        state = new ControlState();
        new SnapshotFile().restore(state, snapshot);
        state.verify();
        return result;
    }

    private long delete(String queue) throws IOException {
        return ((Done) apply(new SoftDeleteCommand.RetireItem("acme", "a", queue, 60_000, null))).index();
    }

    private ControlResult undelete(long id, String group, String queue) throws IOException {
        return apply(new SoftDeleteCommand.UndeleteItem("acme", id, group, queue));
    }

    private void erase(long id) throws IOException {
        apply(new SoftDeleteCommand.EraseItems("acme", tenant().id(), List.of(id), "test"));
    }

    private TenantRecord tenant() {
        return state.tenant("acme");
    }

    private List<Long> queueIds() {
        return tenant().groups().values().stream()
                .flatMap(group -> group.queues().values().stream())
                .filter(QueueRecord::ready)
                .map(QueueRecord::id)
                .toList();
    }

    @Test
    void aQueueNeedsItsGroupAndItsDeadLetterQueueFirst() throws IOException {
        List<Long> ids = queueIds();
        long queue = delete("q");
        long dead = delete("dead");
        long group = delete("");

        assertThat(undelete(queue, "a", "q")).asString().contains("group undelete");
        undelete(group, "b", "");
        assertThat(undelete(queue, "b", "q")).asString().contains("dead-letter queue b/dead");
        undelete(dead, "b", "dead");
        undelete(queue, "b", "q");

        assertThat(queueIds()).isEqualTo(ids);
        assertThat(state.offboarding().items().isEmpty()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"work, 1, work, true", "stream, 1, stream, false", "work, 1, topic, false", "work, 2, work, false"})
    void aTakenNameOffersAMergeOnlyWhereItWorks(String oldForm, int oldPartitions, String newForm, boolean offered)
            throws IOException {
        make("s", Map.of("form", oldForm, "partitions", oldPartitions));
        long id = delete("s");
        make("s", Map.of("form", newForm));

        String refusal = ((ControlResult.Refused) undelete(id, "a", "s")).message();
        assertThat(refusal).contains("--as");
        assertThat(refusal.contains("--merge")).as(refusal).isEqualTo(offered);
    }

    private void make(String queue, Map<String, Object> options) throws IOException {
        apply(Commands.tenant("acme", Commands.group("a", new ControlCommand.QueueSpec(queue, options, Map.of()))));
    }

    @Test
    void aStreamKeepsItsLastingIdUntilItIsMadeAgain() throws IOException {
        ControlCommand make = Commands.tenant(
                "acme", Commands.group("a", new ControlCommand.QueueSpec("s", Map.of("form", "stream"), Map.of())));
        apply(make);
        long id = queue("s").lastingId(tenant().id());

        for (int imports = 0; imports < 2; imports++) {
            TenantRecord exported = tenant().withLastingIds();
            apply(new ControlCommand.DeleteTenant("acme"));
            apply(new ImportStep.BeginImport("acme", exported, "n1", 2));
            apply(new ImportStep.FinishImport(
                    "acme",
                    state.imports().get(0).tenant().id(),
                    List.of(),
                    state.plan(exported.plan()),
                    ClientTrust.NONE,
                    ""));
            assertThat(tenant().id()).isNotEqualTo(exported.id());
            undelete(delete("s"), "a", "s");
            assertThat(queue("s").lastingId(tenant().id())).isEqualTo(id);
        }

        delete("s");
        apply(make);
        assertThat(queue("s").lastingId(tenant().id())).isNotEqualTo(id);
    }

    @Test
    void aConditionalChangeIsRefusedAfterAnyOtherChange() throws IOException {
        long seen = queue("q").version();
        var spec = new ControlCommand.QueueSpec("q", Map.of(), Map.of("owner", "me"));
        var change = new ControlCommand.PutQueue("acme", "a", spec, ControlCommand.PutQueue.Mode.PATCH, seen);

        assertThat(apply(change)).isInstanceOf(Done.class);
        assertThat(apply(change)).asString().contains("has changed meanwhile");
    }

    @Test
    void aConditionalChangeIsAuditedOnlyIfItChangesSomething() throws IOException {
        long before = state.counters().auditSequence();
        var spec = new ControlCommand.QueueSpec("q", Map.of(), Map.of("owner", "me"));
        for (int i = 0; i < 3; i++) {
            long seen = queue("q").version();
            var change = new ControlCommand.PutQueue("acme", "a", spec, ControlCommand.PutQueue.Mode.PATCH, seen);
            assertThat(apply(change)).isInstanceOf(Done.class);
        }

        assertThat(state.counters().auditSequence()).isEqualTo(before + 1);
    }

    private QueueRecord queue(String name) {
        return tenant().groups().get("a").queues().get(name);
    }

    @Test
    void allPartitionsReturnAndTheirSiblingsEndWithTheErasure() throws IOException {
        apply(Commands.tenant(
                "acme", Commands.group("a", new ControlCommand.QueueSpec("wide", Map.of("partitions", 3), Map.of()))));
        List<Long> ids = queueIds();

        long queue = delete("wide");
        assertThat(told).extracting(ShardTask::kind).hasSize(3).containsOnly(Kind.KEEP_DELETED);
        undelete(delete(""), "a", "");
        undelete(queue, "a", "wide");
        assertThat(queueIds()).isEqualTo(ids);

        erase(delete("wide"));
        assertThat(tenant().groups()).containsOnlyKeys("a");
    }

    @Test
    void aQueueIsErasedWhereItsGroupIsNow() throws IOException {
        long id = delete("q");
        apply(new ControlCommand.MoveGroup("acme", "a", 1, 2));

        erase(id);

        assertThat(told).extracting(ShardTask::kind, ShardTask::shard).containsExactly(tuple(Kind.DELETE_QUEUE, 1));
    }

    @Test
    void nothingIsKeptInMemory() throws IOException {
        delete("q");
        apply(Commands.tenant("acme", new ControlCommand.GroupSpec("a", null, List.of(), GroupStorage.MEMORY)));
        assertThat(told).extracting(ShardTask::kind).containsExactly(Kind.DELETE_QUEUE, Kind.MOVE_GROUP);

        delete("dead");
        assertThat(state.offboarding().items().isEmpty()).isTrue();
    }

    @Test
    void aPurgedTenantLeavesNothing() throws IOException {
        delete("q");
        delete("");

        apply(new OffboardingCommand.RetireTenant("acme", 0, null));

        assertThat(told).extracting(ShardTask::kind).containsExactly(Kind.DELETE_GROUP);
        assertThat(state.offboarding().items().heapBytes()).isZero();
    }

    private void topic(String form) throws IOException {
        var topic = new ControlCommand.QueueSpec("t", Map.of("form", form, "partitions", 2L), Map.of());
        assertThat(apply(Commands.tenant("acme", Commands.group("a", topic)))).isInstanceOf(Done.class);
    }

    private static ControlCommand retiring(String queue) {
        var settings = new DurablePage.Durable("s", "a.#", "n = 1", 5, true);
        return new SoftDeleteCommand.RetireSubscription(
                "acme", "a", queue, settings, 60_000, new KeptContents(1, 2, 3), List.of(7L, 8L));
    }

    private long deleteSubscription(String queue) throws IOException {
        return ((Done) apply(retiring(queue))).index();
    }

    private List<Step> steps() {
        return told.stream()
                .map(ShardTask::subscription)
                .filter(Objects::nonNull)
                .map(SoftDeleteSubscriptionCommand::step)
                .toList();
    }

    @Test
    void aSubscriptionFollowsItsQueueAndEachPartitionIsTold() throws IOException {
        topic("topic");
        long id = deleteSubscription("t");
        assertThat(steps()).containsExactly(Step.DELETE, Step.DELETE);
        assertThat(undelete(id, "a", "other")).isInstanceOf(Refused.class);

        long queue = delete("t");
        assertThat(apply(new SoftDeleteCommand.UndeleteSubscription("acme", id, "a", "t", "s"))
                        .toString())
                .contains("was deleted too");
        undelete(queue, "a", "u");
        assertThat(state.offboarding().items().all())
                .extracting(DeletedItem::queue)
                .containsExactly("u");
        apply(new SoftDeleteCommand.UndeleteSubscription("acme", id, "a", "u", "s2"));
        assertThat(steps()).containsExactly(Step.UNDELETE, Step.UNDELETE);

        deleteSubscription("u");
        erase(delete("u"));
        assertThat(state.offboarding().items().all()).isEmpty();
        assertThat(state.offboarding().items().heapBytes()).isZero();
        assertThat(tenant().groups()).containsOnlyKeys("a");
    }

    @Test
    void aSecondDeletionOfASubscriptionIsRefusedWhileTheFirstIsUnderWay() throws IOException {
        topic("topic");
        new ControlMachine(state).apply(++index, Commands.entry(index, retiring("t")));
        assertThat(state.tasks().values())
                .extracting(task -> task.subscription().belowId())
                .containsExactly(7L, 8L);
        assertThat(((Refused) apply(retiring("t"))).reason()).isEqualTo(Refused.Reason.UNAVAILABLE);
        assertThat(state.offboarding().items().all()).hasSize(1);
    }

    @Test
    void anotherFormErasesDeletedSubscriptions() throws IOException {
        topic("topic");
        deleteSubscription("t");
        topic("stream");
        assertThat(steps()).containsExactly(Step.ERASE, Step.ERASE);
        assertThat(state.offboarding().items().all()).isEmpty();
    }

    @Test
    void aRecoveryBringsBackASubscriptionThatOnlyItsShardKeeps() throws IOException {
        topic("topic");
        long kept = deleteSubscription("t");
        deleteSubscription("t");
        List<SurvivingGroup> found = new ArrayList<>();
        for (var group : tenant().groups().values()) {
            Map<Long, SurvivingGroup.Defined> queues = new TreeMap<>();
            group.queues()
                    .forEach((name, queue) -> queues.put(
                            queue.id(),
                            new SurvivingGroup.Defined(
                                    name,
                                    queue.revision(),
                                    0,
                                    name.equals("t") ? Map.of(kept, "s", 999L, "lost") : Map.of())));
            found.add(new SurvivingGroup(1, tenant().id(), group.id(), "acme/" + group.name(), queues));
        }

        assertThat(DefinitionAlignment.align(state, found)).hasSize(3).anyMatch(loss -> loss.contains("'lost'"));
        told = List.copyOf(state.tasks().values());
        assertThat(steps()).containsExactly(Step.UNDELETE, Step.UNDELETE);
        assertThat(state.offboarding().items().all())
                .extracting(DeletedItem::id)
                .containsExactly(kept);
    }

    @Test
    void aRecoveryKeepsWhatTheSurvivorHas() throws IOException {
        Map<Long, SurvivingGroup.Defined> queues = new TreeMap<>();
        queueIds().forEach(id -> queues.put(id, new SurvivingGroup.Defined("q", 1, 7)));
        SurvivingGroup found =
                new SurvivingGroup(1, tenant().id(), tenant().groups().get("a").id(), "acme/a", queues);
        delete("q");
        delete("");

        assertThat(DefinitionAlignment.align(state, List.of(found))).isEmpty();
        assertThat(state.tasks().values())
                .extracting(ShardTask::kind, ShardTask::shard)
                .hasSize(2)
                .containsOnly(tuple(Kind.KEEP_DELETED, 1));
        assertThat(DefinitionAlignment.align(state, List.of()))
                .hasSize(2)
                .allMatch(loss -> loss.contains("cannot be undeleted"));
    }

    @Test
    void aRecoveryKnowsThePartitionsOfStreamsThatCanBeUndeleted() throws IOException {
        apply(Commands.tenant(
                "acme",
                Commands.group(
                        "a", new ControlCommand.QueueSpec("s", Map.of("form", "stream", "partitions", 2L), Map.of()))));
        var home = tenant().groups().get("a");
        QueueRecord first = home.queues().get("s");
        long secondId = tenant().groups().get("a~1").queues().get("s").id();
        var stream = new DefinedStream(home.id(), first.lastingId(tenant().id()), Map.of(0, first.id(), 1, secondId));
        assertThat(DefinedStreams.of(state)).containsExactly(stream);
        delete("s");
        assertThat(DefinedStreams.of(state)).containsExactly(stream);
    }

    @Test
    void anImportWithCompressionUsesItFromItsBeginning() throws IOException {
        LimitSettings zstd = LimitSettings.NONE.patched(LimitPatch.NOTHING.withCompression(CompressionChoice.ZSTD));
        assertThat(state.hasUsedCompression()).isFalse();
        TenantRecord exported = tenant().withSettings("", tenant().plan(), zstd, 1, 0);
        apply(new ImportStep.BeginImport("twin", exported, "n1", 2));
        assertThat(state.hasUsedCompression()).isTrue();
    }

    /** Else a replica that replays such an entry would differ from one that has it in its snapshot. */
    @Test
    void anImportThatWasLoggedWithoutLastingIdsGetsNone() throws IOException {
        apply(Commands.tenant(
                "acme", Commands.group("a", new ControlCommand.QueueSpec("s", Map.of("form", "stream"), Map.of()))));
        apply(new ImportStep.BeginImport("twin", tenant(), "n1", 2));
        assertThat(state.imports()
                        .get(0)
                        .tenant()
                        .groups()
                        .get("a")
                        .queues()
                        .get("s")
                        .importedId())
                .isNull();
    }
}
