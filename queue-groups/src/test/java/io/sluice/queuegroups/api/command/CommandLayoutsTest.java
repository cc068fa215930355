package io.sluice.queuegroups.api.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.ClaimMode;
import io.sluice.protocol.ConsumerMode;
import io.sluice.protocol.ConsumerRank;
import io.sluice.protocol.DeadLetterReason;
import io.sluice.protocol.Decision;
import io.sluice.protocol.DeclareAction;
import io.sluice.protocol.DedupeScope;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.ExchangeType;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.Routing;
import io.sluice.protocol.RoutingChange;
import io.sluice.protocol.Selector;
import io.sluice.protocol.Stamp;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.Golden;
import io.sluice.queuegroups.api.ClientTags;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.DurablePage;
import io.sluice.queuegroups.api.GroupFloor;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.TenantCounts;
import io.sluice.queuegroups.api.command.HoldGroupCommand.Step;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.SettleCommand.Settlement;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.sluice.queuegroups.machine.CommandCheck;
import io.sluice.queuegroups.machine.context.ClientExpiry;
import io.sluice.queuegroups.machine.context.MachineLimits;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class CommandLayoutsTest {
    private static final QueueOptions OPTIONS = QueueOptions.DEFAULT
            .with(QueueOption.MAX_BYTES, 7L)
            .with(QueueOption.OVERFLOW, OverflowPolicy.DROP_OLDEST)
            .with(QueueOption.ORDER_BY_KEY, true)
            .with(QueueOption.DEAD_LETTER_QUEUE, "dead");

    private static ByteBuffer bytes(int count) {
        return ByteBuffer.wrap(new byte[count]);
    }

    static Stream<Payload> payloads() {
        GroupState state = new GroupState(1, 2, 3);
        return Stream.of(
                new DefineGroupCommand(1, GroupForm.WORK, "acme", "orders"),
                new DefineQueueCommand(1, 2, 3, "crëated", OPTIONS),
                new DeleteQueueCommand(1, 2),
                new DeleteGroupCommand(1),
                new PurgeQueueCommand(1, 2, true),
                new RedriveCommand(1, 2, 3, 4),
                new ChangeSubscriptionCommand(1, ChangeSubscriptionCommand.Change.DELETE, "a"),
                new PickMessagesCommand(1, true, 2, List.of(3L, 4L)),
                new OpenProducerCommand("p", "key", "old"),
                new CloseProducerCommand(true),
                new PublishCommand(1, 2, true, List.of(new PublishCommand.Section(3, 2, 9, 0x8001)), bytes(9)),
                new PublishCommand(
                        1,
                        2,
                        true,
                        List.of(new PublishCommand.Section(3, 2, 9, 0x8001)),
                        List.of(new PublishCommand.Ack(1, 2, 9, 3, 4), new PublishCommand.Ack(5, 6, 9, 7, 8)),
                        bytes(9)),
                new SkipSequencesCommand(1, 2, 3, ErrorCode.THROTTLED, "wait"),
                new SubscribeCommand(1, 2, 3, new SubscriptionSpec("a", "b.#", true), "key"),
                new UnsubscribeCommand(),
                new SettleCommand(1, 2, 3, List.of(new Settlement(Outcome.RELEASE, -1, 4, 5))),
                new SetPrefetchCommand(1, 2),
                new DetachConsumerCommand(1, 2),
                new AttachConsumerCommand(1, 2, 3),
                new GatewayLostCommand(65_535, 2, 3),
                new ReceiveCommand(List.of(new ReceiveCommand.Request(1, 2, "s", 3, 4, 5, 6))),
                new SettleReceiptsCommand(List.of(
                        new SettleReceiptsCommand.Settlement(1, 9, 2, 5, SettleReceiptsCommand.Action.REQUEUE, -1),
                        new SettleReceiptsCommand.Settlement(1, 9, 2, 5, SettleReceiptsCommand.Action.EXTEND, 3))),
                new RelocateCommand(1, List.of(new MessageRange(2, 3, 4)), bytes(5)),
                new RaiseVersionCommand(1),
                new StateHashCommand(1, 2, 3),
                new HoldGroupCommand(1, Step.LIFT_SEALED),
                new LeaveGroupCommand(1),
                new ImportStateCommand(1, state, 2, bytes(3)),
                new ImportMessagesCommand(1, 2, List.of(new MessageRange(3, 4, 5)), bytes(4)),
                new AdoptGroupCommand(1, state),
                new ForgetImportCommand(1));
    }

    static Stream<Payload> ofVersionTwo() {
        var source = new RestoreMessagesCommand.Source(DeadLetterReason.OVERFLOW, 7, 8, 9, 10);
        var rejected = new RestoreProducerCommand.Rejected(3, 4, ErrorCode.THROTTLED);
        return Stream.of(
                new RestoreMessagesCommand(1, RestoreMessagesCommand.State.READY, 2, 3, 4, 5, 6, source, 1, bytes(9)),
                new RestoreProducerCommand("p", "key", 1, 5, 2, List.of(rejected)),
                new RestoreCountersCommand(1, 2, 3, 4, 5),
                new ReceiveCommand(List.of(new ReceiveCommand.Request(1, 2, "s", 3, 4, 5, 6, true))));
    }

    static Stream<Payload> ofVersionThree() {
        Stream.Builder<Payload> samples = Stream.builder();
        SubscriptionSpec options = new SubscriptionSpec("s", "a.#", false)
                .withWhere("a = 1")
                .withStart(StartPosition.offset(6))
                .withExpireAfterMs(7);
        samples.add(new SubscribeCommand(1, 2, 3, options.withExclusive(true), "key"));
        samples.add(new ReceiveCommand(List.of(new ReceiveCommand.Request(1, 2, options, 3, 4, 5, 6, true))));
        samples.add(new UnsubscribeCommand(true));
        samples.add(new SetPrefetchCommand(1, 2, 3, true));
        samples.add(new SortLanesCommand(1, 2, 3, List.of(4, -5)));
        samples.add(new SeekCommand(1, "audit", StartPosition.offset(2)));
        var parts = new TransactionParts(
                List.of(4L), List.of(new TransactionParts.Pushed(5, 6, 7, new Settlement(Outcome.ACK, 0, 8, 9))));
        samples.add(new PublishCommand(
                1, 2, true, List.of(new PublishCommand.Section(3, 1, 9, 0)), List.of(), bytes(9), parts));
        samples.add(new ForwardCommand(1, 2, 3, 4, bytes(5)));
        samples.add(new ForwardedCommand(1, 2));
        samples.add(new ForgetUsageCommand(1, 2));
        ofExchanges().forEach(samples::add);
        samples.add(new ClaimCommand("id", "key", ClaimMode.REPLACE, 1, 2, 3, bytes(4)));
        samples.add(new ChangeSessionStateCommand(1, 2, true, false, -1, Map.of("a", "b")));
        samples.add(new EndSessionStateCommand(1));
        samples.add(new DeclareCommand(
                DeclareAction.DELETE, "q", 1, true, 2, 3, new LocalQueueSpec(true, false, 4, OPTIONS, "note")));
        samples.add(new RedriveCommand(1, 2, 3, 4, Selector.parse("a = 1")));
        samples.add(new RelocateCommand(1, List.of(new MessageRange(2, 3, 4)), bytes(5), List.of(6L)));
        samples.add(new SelectorScanCommand(1, 2, 3, 4, 9, List.of(new SelectorScanCommand.Match(5, 7))));
        return samples.build();
    }

    static Stream<Payload> ofDeletions() {
        return Stream.of(
                new TruncateCommand(1, 2),
                new DropCommand(1, new DropCommand.Step(2, 3, 4), 5, 9, List.of(new DropCommand.Kept(6, 2, 30)), null),
                new DropCommand(
                        1, new DropCommand.Step(2, 3, 4), 0, 0, List.of(), new DropCommand.Result(6, 5, true, true)),
                new SoftDeleteCommand(1, 2));
    }

    static Stream<Payload> ofKafkasTransactions() {
        var writer = new TransactionStep.Writer(1, 2);
        var partitions = List.of(new TransactionStep.Partition("q", 5, 6));
        var sections = List.of(new PublishCommand.Section(3, 1, 9, 1));
        return Stream.of(
                new TransactCommand(new TransactionStep(
                        TransactionStep.Kind.READ_OFFSETS, "t", writer, 3, 4, partitions, "g", Map.of("a", "b"))),
                new MarkCommand(List.of(new MarkCommand.Marker(3, MarkCommand.Kind.ABORT, writer, 4))),
                new MarkedCommand(1, 2),
                new PublishCommand(1, 2, true, sections, List.of(), bytes(9), null, new Stamp(4, 5, 6, true, true)));
    }

    static Stream<Payload> ofLockouts() {
        return Stream.of(
                new OutageCommand(1),
                new CountReadsCommand(1, 2, 3),
                new SuspendGroupCommand(true, false),
                new SuspendGroupCommand(true, true),
                new HoldExpiryCommand(5, true),
                new ExpectLockoutCommand(5));
    }

    static Stream<Payload> ofConsumers() {
        return Stream.of(
                new SetPrefetchCommand(1, 2, 3, false, new SetPrefetchCommand.Shared(4, 5)),
                new DetachConsumerCommand(0, 2, true),
                new SubscribeCommand(1, 2, 3, SubscriptionSpec.NONE, "key", true, true),
                new SettleCommand(
                        1, 2, 3, List.of(new Settlement(Outcome.ACK, 0, 4, 5)), List.of(new ClientTags(6, 7, 8))),
                new AttachConsumerCommand(
                        1, 2, 3, AttachConsumerCommand.Kind.DOUBTFUL_PART, List.of(new ClientTags(4, 5, 6))),
                new DetachConsumerCommand(0, 2, true, true, 3),
                new UnsubscribeCommand(false, 3),
                new ChangeSessionStateCommand(1, 2, false, true, -1, Map.of("a", "b"), 3),
                new SubscribeCommand(1, 2, 3, SubscriptionSpec.NONE, "key", false));
    }

    private static Stream<Payload> ofExchanges() {
        BindingSpec binding = new BindingSpec("x", "y", true, "k", Map.of("a", "b"));
        Routing routing = new Routing("x", List.of("cc"), true);
        return Stream.concat(
                Stream.of(new PublishCommand(
                        1, 2, false, List.of(new PublishCommand.Section(0, 1, 9, 1, routing)), bytes(9))),
                Stream.of(
                                new RoutingChange.DeclareExchange(
                                        new ExchangeSpec("x", ExchangeType.TOPIC, true, false, true, "y")),
                                new RoutingChange.FindExchange("x"),
                                new RoutingChange.DeleteExchange("x", true),
                                new RoutingChange.Bind(binding),
                                new RoutingChange.Unbind(binding))
                        .map(ChangeRoutingCommand::new));
    }

    @ParameterizedTest
    @MethodSource({
        "payloads",
        "ofVersionTwo",
        "ofVersionThree",
        "ofConsumers",
        "ofDeletions",
        "ofLockouts",
        "ofKafkasTransactions",
        "ofConsolidation"
    })
    void eachPayloadReadsWhatItWrites(Payload payload) throws ReflectiveOperationException {
        ShardCommand command = payload.from(1, 2, 3, 4);
        assertThat(command.type().supports(command.layout(), command.flags())).isTrue();
        ByteBuffer log = ByteBuffer.allocate(command.sizeBytes());
        command.writeTo(log);
        Golden.assertPinned("commands.hex", command.layout(), command.type(), log.array());
        PayloadReader in = new PayloadReader();
        in.set(log, command.type(), command.flags(), ShardCommand.HEADER_BYTES, log.capacity());
        assertThat(payload.getClass().getMethod("read", PayloadReader.class).invoke(null, in))
                .isEqualTo(payload);
    }

    @Test
    void joinedScreensAndASeekToTheLastKeepTheirBytes() throws ReflectiveOperationException {
        eachPayloadReadsWhatItWrites(new SelectorScanCommand(1, 2, 3, 4, 5, List.of())
                .with(List.of(new SelectorScanCommand(1, 2, 6, 7, 9, List.of(new SelectorScanCommand.Match(8, 9))))));
        eachPayloadReadsWhatItWrites(new SeekCommand(1, "s", StartPosition.LAST));
    }

    @Test
    void aScreenWithKeysKeepsItsBytes() throws ReflectiveOperationException {
        eachPayloadReadsWhatItWrites(new SelectorScanCommand(1, 2, 3, 4, 5, List.of())
                .with(List.of(new SelectorScanCommand(1, 2, 0xFFFF, 7, 9, List.of()).withKeys(List.of(-1, 8)))));
    }

    @Test
    void theCommandsOfTheLeaderKeepTheirBytes() {
        MachineLimits limits = new MachineLimits(1, 2, 3, 4, 5, 6, 7, 8, 9, 10);
        for (ShardCommand command : List.of(
                DeclareCommand.deletion("q").forGroup(1, 2).withOtherShardCounts(new TenantCounts(1, 2, 3, 4)),
                new TickCommand().forShard(),
                new FanOutCommand().forGroup(1, 2),
                limits.with(new ClientExpiry(11, 12, 13, 14)).forShard(),
                limits.forShard())) {
            ByteBuffer bytes = ByteBuffer.allocate(command.sizeBytes());
            command.writeTo(bytes);
            Golden.assertPinned("commands.hex", command.layout(), command.type(), bytes.array());
        }
    }

    @Test
    void theCommandsOfATakeoverKeepTheirBytes() throws ReflectiveOperationException {
        eachPayloadReadsWhatItWrites(new ClaimCommand("id", "key", ClaimMode.REFUSE_OR_REPLACE, 1, 2, 3, bytes(4)));
        eachPayloadReadsWhatItWrites(
                new PublishCommand(1, 2, false, List.of(new PublishCommand.Section(3, 1, 9, 1, null, 5)), bytes(9)));
    }

    @Test
    void forwardsThatMayBeRefusedKeepTheirBytes() throws ReflectiveOperationException {
        eachPayloadReadsWhatItWrites(new ForwardCommand(1, 2, 3, 4, 2, "a", bytes(5)));
        eachPayloadReadsWhatItWrites(new ForwardedCommand(1, 2, new ForwardVerdict(3, 5)));
    }

    @Test
    void aForwardThatCountsItsOutboxKeepsItsBytes() throws ReflectiveOperationException {
        eachPayloadReadsWhatItWrites(new ForwardCommand(1, 2, 3, 4, 2, "a", bytes(5)).outOf(10));
    }

    @Test
    void aPublishWithAnEarlyConfirmKeepsItsBytes() {
        ShardCommand command = new PublishCommand(
                        1, 2, false, List.of(new PublishCommand.Section(3, 1, 9, 1)), ByteBuffer.allocate(9))
                .from(1, 2, 3, 4)
                .confirmedEarly();
        ByteBuffer log = ByteBuffer.allocate(command.sizeBytes());
        command.writeTo(log);
        Golden.assertPinned("commands.hex", command.layout(), command.type(), log.array());
    }

    @Test
    void aBatchWithAStampKeepsItsBytes() throws ReflectiveOperationException {
        eachPayloadReadsWhatItWrites(new PublishCommand(
                1,
                2,
                true,
                List.of(new PublishCommand.Section(3, 1, 9, 1)),
                List.of(),
                bytes(9),
                null,
                new Stamp(5, 6, 7, true)));
    }

    static Stream<Payload> ofConsolidation() {
        List<MessageRange> moves = List.of(new MessageRange(7, 0, 1), new MessageRange(2, 3, 4));
        return Stream.of(
                new RelocateCommand(1, moves, bytes(5), List.of(6L), true),
                new RelocateCommand(1, moves, bytes(5), List.of(6L), true, 256),
                new IndexPageCommand(1, 2, 3, 4, 5, IndexPageCommand.messageOf(new byte[] {6, 7})));
    }

    static Stream<Payload> ofLinks() {
        LinkStep step = new LinkStep(1, 2, 3, 4, 5, 6, 7);
        List<PublishCommand.Section> section = List.of(new PublishCommand.Section(3, 1, 9, 1));
        return Stream.of(
                new MoveLinkCursorCommand(step),
                new PublishCommand(1, 2, true, section, List.of(), bytes(9), null, null, 0, step, null));
    }

    @Test
    void aBatchWithASequenceStepReadsWhatItWrites() throws ReflectiveOperationException {
        List<PublishCommand.Section> section = List.of(new PublishCommand.Section(3, 1, 9, 1));
        Stamp stamp = new Stamp(4, 5, 6, true);
        eachPayloadReadsWhatItWrites(new PublishCommand(
                1, 2, true, section, List.of(), bytes(9), null, stamp, 0, null, new SequenceStep("p", 9, 7, 8)));
    }

    @ParameterizedTest
    @MethodSource("ofLinks")
    void theCommandsOfLinksReadWhatTheyWrite(Payload payload) throws ReflectiveOperationException {
        eachPayloadReadsWhatItWrites(payload);
    }

    static Stream<Payload> ofModes() {
        SubscriptionSpec keyed = new SubscriptionSpec("s", "", true).withMode(SubscriptionMode.KEYED);
        return Stream.of(
                new SetModeCommand(1, SubscriptionMode.SINGLE, "s"),
                new SubscribeCommand(1, 2, 3, keyed, "k"),
                new CopySubscriptionCommand(
                        1, new DurablePage.Durable("s", "a.#", "n = 1", 2, true), SubscriptionMode.KEYED));
    }

    @ParameterizedTest
    @MethodSource("ofModes")
    void theCommandsOfModesReadWhatTheyWrite(Payload payload) throws ReflectiveOperationException {
        assertThat(payload.layout()).isEqualTo(6);
        eachPayloadReadsWhatItWrites(payload);
    }

    @Test
    void theCommandAboutASilentGatewayReadsWhatItWrites() throws ReflectiveOperationException {
        assertThat(new GatewaySilentCommand(65_535, 1, true).layout()).isEqualTo(7);
        eachPayloadReadsWhatItWrites(new GatewaySilentCommand(65_535, 1, true));
    }

    private static Payload ackingOffsets() {
        return new AckOffsetsCommand(1, 2, true, List.of(new AckOffsetsCommand.Range(3, 4)), List.of(5L));
    }

    @Test
    void theCommandThatAcksByOffsetReadsWhatItWrites() throws ReflectiveOperationException {
        eachPayloadReadsWhatItWrites(ackingOffsets());
    }

    private static Payload settingFloors() {
        return new SetFloorsCommand(1, true, List.of(new SetFloorsCommand.Item(2, new GroupFloor(3, "g"))));
    }

    @Test
    void theCommandThatSetsFloorsReadsWhatItWrites() throws ReflectiveOperationException {
        eachPayloadReadsWhatItWrites(settingFloors());
    }

    private static Payload resettingOffsets() {
        return new ResetOffsetsCommand("g", true, List.of(new ResetOffsetsCommand.Topic("t", 1, 2, List.of(3L, 4L))));
    }

    @Test
    void theCommandThatResetsOffsetsReadsWhatItWrites() throws ReflectiveOperationException {
        eachPayloadReadsWhatItWrites(resettingOffsets());
    }

    @Test
    void aSubscribeWithARankReadsWhatItWrites() throws ReflectiveOperationException {
        Payload ranked = new SubscribeCommand(1, 2, 3, SubscriptionSpec.NONE.withRank(new ConsumerRank(-4, 5)), "k");
        assertThat(ranked.layout()).isEqualTo(7);
        eachPayloadReadsWhatItWrites(ranked);
    }

    @Test
    void theSettlementsOfATimedOutConsumerReadWhatTheyWrite() throws ReflectiveOperationException {
        for (TimeoutState state : List.of(TimeoutState.RESPONSIVE, TimeoutState.SILENT)) {
            eachPayloadReadsWhatItWrites(new SettleCommand(1, 2, 3, List.of(), null, state));
        }
    }

    @Test
    void theCommandThatPausesWorkReadsWhatItWrites() throws ReflectiveOperationException {
        eachPayloadReadsWhatItWrites(new PauseWorkCommand(1, true));
    }

    @Test
    void theCommandThatEvictsProducersReadsWhatItWrites() throws ReflectiveOperationException {
        assertThat(evicting().layout()).isEqualTo(7);
        eachPayloadReadsWhatItWrites(evicting());
    }

    private static Payload evicting() {
        return new EvictProducersCommand(EvictProducersCommand.Kind.HISTORY_RECORDS, 2, 3);
    }

    @Test
    void theLimitOfAbsentSessionsReadsWhatItWrites() throws ReflectiveOperationException {
        eachPayloadReadsWhatItWrites(new LimitAbsentSessionsCommand(1, 2));
    }

    @Test
    void theEvictionOfAckedMessagesReadsWhatItWrites() throws ReflectiveOperationException {
        eachPayloadReadsWhatItWrites(new EvictAckedCommand(1, 2));
    }

    static Stream<Payload> ofDeferredMessages() {
        List<PublishCommand.Section> section = List.of(new PublishCommand.Section(3, 1, 9, MessageFormat.HAS_DEFERRAL));
        return Stream.of(
                new PublishCommand(1, 2, false, section, bytes(9)),
                new DecideCommand(1, Decision.ROLL_BACK, "größe/1", -2),
                new CheckPreparedCommand(List.of(
                        new CheckPreparedCommand.Overdue(1, 2, "a"), new CheckPreparedCommand.Overdue(3, 15, "b"))));
    }

    @ParameterizedTest
    @MethodSource({"ofDeferredMessages", "ofSchedules"})
    void theCommandsOfDeferredMessagesReadWhatTheyWrite(Payload payload) throws ReflectiveOperationException {
        eachPayloadReadsWhatItWrites(payload);
    }

    static Stream<Payload> ofSchedules() {
        int flags = MessageFormat.HAS_DEFERRAL | MessageFormat.HAS_SCHEDULE;
        return Stream.of(
                new PublishCommand(1, 2, false, List.of(new PublishCommand.Section(3, 1, 9, flags)), bytes(9)),
                new DecideCommand(1, Decision.RESUME, "a", 2),
                new PutScheduleCommand(1, bytes(9)),
                new AdvanceSchedulesCommand(1, List.of(new AdvanceSchedulesCommand.Advance(-2, 3, 4, 5))));
    }

    static Stream<Payload> ofHeldMessages() {
        return Stream.of(
                new GrantUnackedCommand(1, 2),
                new SettleReceiptsCommand(List.of(
                        new SettleReceiptsCommand.Settlement(1, 9, 2, 5, SettleReceiptsCommand.Action.KEEP, 3))),
                new SettleReceiptsCommand(List.of(
                        new SettleReceiptsCommand.Settlement(1, 9, 2, 5, SettleReceiptsCommand.Action.RENEW, 3))),
                new DetachConsumerCommand(0, 2, true, false, 0, Standing.BEHIND, 0),
                new DetachConsumerCommand(1, 2, false, false, 3, Standing.BEHIND, 4),
                new TimeOutCommand(1, 2, true, false),
                new UnsubscribeCommand(true, 3, 4));
    }

    @ParameterizedTest
    @MethodSource("ofHeldMessages")
    void theCommandsAboutHeldMessagesReadWhatTheyWrite(Payload payload) throws ReflectiveOperationException {
        eachPayloadReadsWhatItWrites(payload);
    }

    static Stream<Payload> ofAddedPartitions() {
        PolicySpec policy = PolicySpec.of("p", "^q", "all", 1, Map.of("max-length", 1));
        DefineQueueCommand plain = new DefineQueueCommand(1, 2, 3, "q", OPTIONS);
        return Stream.of(
                plain.with(new DefineQueueCommand.Inherited(4, policy, false)),
                plain.with(new DefineQueueCommand.Inherited(4, null, true)),
                new CopySubscriptionCommand(1, new DurablePage.Durable("s", "a.#", "n = 1", 2, true)));
    }

    private static SoftDeleteSubscriptionCommand keepingASubscription() {
        var durable = new DurablePage.Durable("s", "a.#", "n = 1", 4, true);
        return new SoftDeleteSubscriptionCommand(1, 2, SoftDeleteSubscriptionCommand.Step.UNDELETE, 3, durable, 0);
    }

    @Test
    void theCommandThatKeepsASubscriptionReadsWhatItWrites() {
        ShardCommand command = keepingASubscription().forGroup(1, 2);
        assertThat(SoftDeleteSubscriptionCommand.read(new PayloadReader(command)))
                .isEqualTo(keepingASubscription());
        ByteBuffer bytes = ByteBuffer.allocate(command.sizeBytes());
        command.writeTo(bytes);
        Golden.assertPinned("commands.hex", command.layout(), command.type(), bytes.array());
    }

    @Test
    void theCommandsOfAddedPartitionsReadWhatTheyWrite() {
        ofAddedPartitions().forEach(payload -> {
            PayloadReader in = new PayloadReader(payload.forGroup(1, 2));
            assertThat(
                            payload instanceof DefineQueueCommand
                                    ? DefineQueueCommand.read(in)
                                    : CopySubscriptionCommand.read(in))
                    .isEqualTo(payload);
            assertThat(payload.layout()).isEqualTo(5);
            assertThat(CommandCheck.problem(payload.forGroup(1, 2))).isNull();
        });
    }

    @Test
    void eachTypeIsTriedHere() {
        Set<CommandType> tried = EnumSet.of(CommandType.TICK, CommandType.FAN_OUT, CommandType.SET_LIMITS);
        Stream.of(
                        payloads(),
                        ofVersionTwo(),
                        ofVersionThree(),
                        ofDeletions(),
                        ofLockouts(),
                        ofKafkasTransactions(),
                        ofHeldMessages(),
                        ofSchedules(),
                        ofConsolidation(),
                        ofAddedPartitions(),
                        Stream.<Payload>of(new LimitAbsentSessionsCommand(1, 2)),
                        ofLinks(),
                        Stream.of(settingFloors(), ackingOffsets(), resettingOffsets(), new EvictAckedCommand(1, 2)),
                        ofModes(),
                        Stream.of(evicting()),
                        ofDeferredMessages(),
                        Stream.<Payload>of(new PauseWorkCommand(1, true)),
                        Stream.<Payload>of(keepingASubscription(), new GatewaySilentCommand(1, 1, true)))
                .flatMap(samples -> samples)
                .forEach(payload -> tried.add(payload.type()));
        assertThat(tried).containsExactlyInAnyOrder(CommandType.values());
    }

    /** An older replica would refuse a value that it does not know, and differ from then on.
     * The value of a queue option also says its version (Versioned). */
    @Test
    void aNewValueOfAnEnumNeedsANewLayout() {
        assertThat(names(SoftDeleteSubscriptionCommand.Step.values()))
                .as("KEEP_SUBSCRIPTION")
                .isEqualTo("DELETE UNDELETE ERASE");
        assertThat(names(SubscriptionMode.values())).as("SET_MODE").isEqualTo("DEFAULT SHARED SINGLE KEYED");
        assertThat(names(Decision.values())).as("DECIDE").isEqualTo("CANCEL COMMIT ROLL_BACK MAKE_DUE PAUSE RESUME");
        assertThat(names(Deferral.Kind.values())).as("PUBLISH").isEqualTo("AFTER_DELAY AT_TIME PREPARED");
        assertThat(names(Outcome.values())).as("SETTLE").isEqualTo("ACK REQUEUE DISCARD RELEASE");
        assertThat(names(SettleReceiptsCommand.Action.values()))
                .as("SETTLE_RECEIPTS")
                .isEqualTo("ACK REQUEUE DISCARD RELEASE EXTEND KEEP RENEW");
        assertThat(names(RestoreMessagesCommand.State.values()))
                .as("RESTORE_MESSAGES")
                .isEqualTo("RETURNED READY DELAYED");
        assertThat(names(Standing.values())).as("DETACH_CONSUMER").isEqualTo("WHOLE FIRST ALONE TRIED OLDEST BEHIND");
        assertThat(names(ClaimMode.values())).as("CLAIM").isEqualTo("REFUSE RESUME REPLACE REFUSE_OR_REPLACE");
        assertThat(names(DeclareAction.values())).as("DECLARE").isEqualTo("INSPECT MAKE PURGE DELETE");
        assertThat(names(Step.values())).as("HOLD_GROUP").isEqualTo("HOLD SEAL LIFT LIFT_SEALED");
        assertThat(names(ChangeSubscriptionCommand.Change.values()))
                .as("CHANGE_SUBSCRIPTION")
                .isEqualTo("PURGE DELETE PAUSE RESUME");
        assertThat(names(OverflowPolicy.values())).as("DEFINE_QUEUE").isEqualTo("REJECT DROP_OLDEST DEAD_LETTER");
        assertThat(names(ConsumerMode.values())).as("DEFINE_QUEUE").isEqualTo("SHARED EXCLUSIVE SINGLE");
        assertThat(names(DeadLetterReason.values()))
                .as("state, and events")
                .isEqualTo("FAILED DISCARDED OVERFLOW EXPIRED");
        assertThat(names(DedupeScope.values())).as("DEFINE_QUEUE").isEqualTo("QUEUE KEY");
        assertThat(names(ErrorCode.values()))
                .as("SKIP_SEQUENCES")
                .isEqualTo("BAD_FRAME UNAUTHENTICATED FORBIDDEN NOT_FOUND ALREADY_EXISTS TOO_LARGE THROTTLED"
                        + " QUOTA_EXCEEDED OUT_OF_SEQUENCE TENANT_SUSPENDED UNAVAILABLE INTERNAL"
                        + " UNKNOWN_PRODUCER CONFLICT NO_ROUTE QUEUE_FULL");
        assertThat(CommandCheck.problem(new SkipSequencesCommand(1, 2, 3, ErrorCode.NO_ROUTE, "").from(1, 2, 3, 4)))
                .as("no layout has NO_ROUTE, so it is never logged")
                .isNotNull();
        for (GroupForm form : GroupForm.values()) {
            assertThat(CommandType.DEFINE_GROUP.supports(form.since())).isTrue();
        }
        for (QueueOption<?> option : QueueOption.ALL) {
            assertThat(CommandType.DEFINE_QUEUE.supports(QueueOptions.since(List.of(option.label()))))
                    .isTrue();
        }
    }

    @Test
    void eachCommandHasANumberOfItsOwn() {
        assertThat(CommandType.values()).extracting(CommandType::wire).doesNotHaveDuplicates();
    }

    private static String names(Enum<?>[] values) {
        return String.join(" ", Arrays.stream(values).map(Enum::name).toList());
    }
}
