package io.sluice.queuegroups.shard.leader;

import static io.sluice.queuegroups.shard.leader.GuardedShard.GROUP;
import static io.sluice.queuegroups.shard.leader.GuardedShard.MQTT;
import static io.sluice.queuegroups.shard.leader.GuardedShard.STATE;
import static io.sluice.queuegroups.shard.leader.GuardedShard.STREAM;
import static io.sluice.queuegroups.shard.leader.GuardedShard.TENANT;
import static io.sluice.queuegroups.shard.leader.GuardedShard.TOPIC;
import static io.sluice.queuegroups.shard.leader.GuardedShard.WORK;

import io.sluice.config.HeapUse;
import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.ClaimMode;
import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.DeclareAction;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.ExchangeType;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.Names;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RoutingChange;
import io.sluice.protocol.SessionEntries;
import io.sluice.protocol.Stamp;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.DurablePage;
import io.sluice.queuegroups.api.MessageAlias;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.command.AckOffsetsCommand;
import io.sluice.queuegroups.api.command.ChangeRoutingCommand;
import io.sluice.queuegroups.api.command.ChangeSessionStateCommand;
import io.sluice.queuegroups.api.command.ClaimCommand;
import io.sluice.queuegroups.api.command.CopySubscriptionCommand;
import io.sluice.queuegroups.api.command.DeclareCommand;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.ForwardCommand;
import io.sluice.queuegroups.api.command.MarkCommand;
import io.sluice.queuegroups.api.command.OpenProducerCommand;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.queuegroups.api.command.ReceiveCommand;
import io.sluice.queuegroups.api.command.ResetOffsetsCommand;
import io.sluice.queuegroups.api.command.RestoreProducerCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.SkipSequencesCommand;
import io.sluice.queuegroups.api.command.SubscribeCommand;
import io.sluice.queuegroups.api.command.TransactionParts;
import io.sluice.queuegroups.api.command.UnsubscribeCommand;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** For each type of command, the ways in which it makes the state grow most. */
final class LargestCommands {
    static final int FIRST = 100;
    static final int OWNER_COUNT = 200;

    private static final long GROWING = 20;

    /** @param repeat gets a new number each time, from {@link #FIRST} on */
    record Growth(CommandType type, String name, Consumer<GuardedShard> prepare, ObjIntConsumer<GuardedShard> repeat) {
        Growth after(Consumer<GuardedShard> step) {
            return new Growth(type, name, prepare.andThen(step), repeat);
        }

        Growth afterEach(ObjIntConsumer<GuardedShard> step) {
            return after(shard -> IntStream.range(FIRST, FIRST + OWNER_COUNT).forEach(i -> step.accept(shard, i)));
        }

        /** The command uses an exemption. */
        Growth withoutRoom() {
            return after(shard -> shard.takeRoomOf(HeapUse.SUBSCRIPTIONS));
        }

        @Override
        public String toString() {
            return type + ": " + name;
        }
    }

    private LargestCommands() {}

    static Stream<Growth> all() {
        return Stream.of(
                        definitions(),
                        routing(),
                        producers(),
                        subscriptions(),
                        acks(),
                        sessionStates(),
                        transactions(),
                        betweenShards())
                .flatMap(each -> each);
    }

    private static Growth of(CommandType type, String name, ObjIntConsumer<GuardedShard> repeat) {
        return new Growth(type, name, shard -> {}, repeat);
    }

    private static Growth sending(String name, IntFunction<Payload> payload) {
        return of(payload.apply(FIRST).type(), name, (shard, i) -> shard.send(i, payload.apply(i)));
    }

    /** The control shard, an import or a TRANSACT asks the account for these, before they reach their shard. */
    private static Growth checkedEarlier(CommandType type, HeapUse use, ObjIntConsumer<GuardedShard> repeat) {
        return of(type, "until the account has no room", (shard, i) -> {
            shard.count();
            shard.refusal = shard.account.refusal(TENANT, use, 0);
            repeat.accept(shard, i);
        });
    }

    private static Stream<Growth> definitions() {
        QueueOptions options =
                QueueOptions.DEFAULT.with(Map.of("deadLetterExchange", wide(0, 255), "deadLetterKey", wide(0, 255)));
        var spec = new LocalQueueSpec(false, false, 0, options, wide(0, LocalQueueSpec.MAX_NOTE_CHARS));
        return Stream.of(
                checkedEarlier(
                        CommandType.DEFINE_GROUP,
                        HeapUse.QUEUES,
                        (shard, i) -> shard.log(
                                new DefineGroupCommand(i, GroupForm.WORK, name(0), name(i)).forGroup(TENANT, i))),
                checkedEarlier(
                        CommandType.DEFINE_QUEUE,
                        HeapUse.QUEUES,
                        (shard, i) -> shard.define(
                                i,
                                Map.of(
                                        "form",
                                        "topic",
                                        "subscriptions",
                                        Map.of(name(i), wide(i, 255)),
                                        "selectors",
                                        Map.of(name(i), selector(i, 4_000))))),
                checkedEarlier(
                        CommandType.RESTORE_PRODUCER,
                        HeapUse.PRODUCERS,
                        (shard, i) -> shard.send(0, new RestoreProducerCommand(name(i), name(0), 1, 1, 0, List.of()))),
                sending(
                        "local queues",
                        i -> new DeclareCommand(DeclareAction.MAKE, name(i), 0, true, 1, 10_000, spec)));
    }

    private static Stream<Growth> routing() {
        String queue = "q" + WORK;
        return Stream.of(
                changing(
                        "exchanges",
                        i -> new RoutingChange.DeclareExchange(new ExchangeSpec(
                                wide(i, 255),
                                ExchangeType.X_CONSISTENT_HASH,
                                true,
                                false,
                                false,
                                wide(0, 255),
                                Map.of(
                                        ExchangeSpec.HASH_HEADER,
                                        wide(0, 255),
                                        ExchangeSpec.DELAYED_TYPE,
                                        wide(0, 255))))),
                changing(
                        "arguments",
                        i -> new RoutingChange.Bind(
                                new BindingSpec("amq.headers", queue, false, wide(i, 255), entries("", i, 64, 50)))),
                changing("long words", i -> new RoutingChange.Bind(BindingSpec.of("amq.topic", queue, wide(i, 255)))),
                changing(
                        "many words",
                        i -> new RoutingChange.Bind(BindingSpec.of("amq.topic", queue, i + ".a".repeat(125)))),
                changing(
                        "policies",
                        i -> new RoutingChange.PutPolicy(PolicySpec.of(
                                wide(i, 255),
                                "^" + wide(i, 1_000),
                                "all",
                                0,
                                Map.of("dead-letter-exchange", wide(0, 255))))));
    }

    private static Growth changing(String name, IntFunction<RoutingChange> change) {
        return sending(name, i -> new ChangeRoutingCommand(change.apply(i)));
    }

    private static Stream<Growth> producers() {
        return Stream.of(
                sending("producers", i -> new OpenProducerCommand(name(i), name(0))),
                of(
                        CommandType.PUBLISH,
                        "message keys",
                        (shard, i) -> shard.publish(STATE, message(wide(i, 1_024)), null, null)),
                of(
                                CommandType.PUBLISH,
                                "stamps",
                                (shard, i) -> shard.publish(STREAM, message("k"), null, new Stamp(i, 0, 0, true)))
                        .after(shard -> shard.takeRoomOf(HeapUse.PRODUCERS)),
                of(CommandType.PUBLISH, "marks", LargestCommands::mark)
                        .afterEach(LargestCommands::claim)
                        .withoutRoom(),
                of(CommandType.SKIP_SEQUENCES, "rejected ranges", LargestCommands::skip)
                        .afterEach((shard, i) -> shard.send(i, new OpenProducerCommand(name(i), "key")))
                        .after(shard -> shard.takeRoomOf(HeapUse.PRODUCERS)));
    }

    private static void mark(GuardedShard shard, int i) {
        var tags = new SettleCommand.Settlement(SettleCommand.Outcome.ACK, 0, i, i);
        var mark = new TransactionParts.Pushed(GROUP, owner(i), TransactionParts.Pushed.MARK, tags);
        shard.publish(TOPIC, message("k"), new TransactionParts(List.of(GROUP), List.of(mark)), null);
    }

    /** No client sees a refusal: the producer forgets its oldest range instead. */
    private static void skip(GuardedShard shard, int i) {
        long sequence = 1L + (i - FIRST) / OWNER_COUNT;
        ErrorCode code = sequence % 2 == 0 ? ErrorCode.THROTTLED : ErrorCode.TOO_LARGE;
        long before = shard.count();
        shard.send(owner(i), new SkipSequencesCommand(owner(i) - FIRST + 2, sequence, sequence, code, wide(i, 200)));
        if (shard.count() == before) {
            shard.refusal = shard.account.refusal(TENANT, HeapUse.PRODUCERS, 0);
        }
    }

    private static Stream<Growth> subscriptions() {
        return Stream.of(
                of(
                        CommandType.SUBSCRIBE,
                        "filters",
                        (shard, i) -> keep(shard, i, TOPIC, durable(i).withFilter(wide(i, 255)))),
                of(CommandType.SUBSCRIBE, "names", (shard, i) -> keep(shard, i, TOPIC, durable(i))),
                of(
                        CommandType.SUBSCRIBE,
                        "selectors of a topic",
                        (shard, i) -> keep(shard, i, TOPIC, durable(i).withWhere(selector(i, 60_000)))),
                sending(
                        "selectors of consumers",
                        i -> new SubscribeCommand(
                                WORK, 1, 1, SubscriptionSpec.NONE.withWhere(selector(i, 60_000)), name(0))),
                sending(
                        "selectors of receives",
                        i -> receive(i, WORK, SubscriptionSpec.NONE.withWhere(selector(i, 4_000)))),
                sending("new subscriptions", i -> receive(i, STATE, durable(i).withFilter(wide(i, 255)))),
                sending("dormant subscriptions", i -> receive(i, i, SubscriptionSpec.NONE.withName("s")))
                        .afterEach((shard, i) ->
                                shard.define(i, Map.of("form", "topic", "subscriptions", Map.of("s", "#"))))
                        .withoutRoom());
    }

    /** The consumer has the sender number 2, and the epoch that follows the producer's. */
    private static Stream<Growth> acks() {
        Consumer<GuardedShard> subscribe =
                shard -> shard.send(2, new SubscribeCommand(STREAM, 0, 1, durable(0), "key"));
        IntFunction<List<Long>> aliases = i -> LongStream.range(100L * i, 100L * i + 100)
                .map(serial -> MessageAlias.of(2_000_000, serial))
                .boxed()
                .toList();
        return Stream.of(sending("early acks", i -> new AckOffsetsCommand(2, 2, false, List.of(), aliases.apply(i)))
                .after(subscribe));
    }

    private static Stream<Growth> sessionStates() {
        return Stream.of(
                sending(
                        "kept sessions",
                        i -> new ClaimCommand(
                                wide(i, 1_024), name(0), ClaimMode.RESUME, 60_000, 0, 0, ByteBuffer.allocate(0))),
                sending(
                        "wills",
                        i -> new ClaimCommand("", name(0), ClaimMode.RESUME, 0, MQTT, 0, message(wide(i, 1_024)))),
                of(CommandType.CHANGE_PRESENCE, "sessions that are kept afterwards", (shard, i) -> {
                            shard.send(
                                    i,
                                    new ClaimCommand(
                                            wide(i, 1_024), "key", ClaimMode.RESUME, 0, 0, 0, ByteBuffer.allocate(0)));
                            shard.send(0, new ChangeSessionStateCommand(i, 1, false, true, 60_000, Map.of()));
                        })
                        .withoutRoom(),
                setting("large entries", i -> entries("", i, 1, 60_000)),
                setting("many entries", i -> entries("", i, 750, 8)),
                setting("small states", i -> entries("", i, 25, 8)).withoutRoom(),
                setting("deliveries", i -> entries(SessionEntries.DELIVERY_PREFIX, i, 10, 100))
                        .withoutRoom(),
                setting("long filters", i -> Map.of(SessionEntries.FILTER_PREFIX + wide(i, 1_000) + "/#", "1"))
                        .afterEach(LargestCommands::openSession),
                setting("deep filters", i -> Map.of(SessionEntries.FILTER_PREFIX + i + "/a".repeat(250) + "/#", "1"))
                        .afterEach(LargestCommands::openSession));
    }

    private static Growth setting(String name, IntFunction<Map<String, String>> entries) {
        return sending(name, i -> new ChangeSessionStateCommand(owner(i), i, false, false, -1, entries.apply(i)))
                .afterEach(LargestCommands::claim);
    }

    private static void openSession(GuardedShard shard, int i) {
        String name = SessionEntries.subscription(i - FIRST + 1L);
        keep(shard, 1_000 + i, MQTT, new SubscriptionSpec(name, "", true).withPresence(i));
    }

    private static Stream<Growth> transactions() {
        return Stream.of(
                of(
                        CommandType.TRANSACT,
                        "ids",
                        (shard, i) -> shard.transact(
                                TransactionStep.init(wide(i, 1_000), TransactionStep.Writer.NONE, i, 60_000))),
                of(CommandType.TRANSACT, "consumer groups", LargestCommands::addGroup)
                        .afterEach(LargestCommands::begin),
                of(
                                CommandType.TRANSACT,
                                "partitions",
                                (shard, i) -> shard.transact(TransactionStep.add(
                                        "t" + owner(i),
                                        writer(owner(i)),
                                        List.of(new TransactionStep.Partition(name(i), 255, i)),
                                        "")))
                        .afterEach(LargestCommands::begin),
                staging("large offsets", 1, 4_000),
                staging("many offsets", 20, 64).withoutRoom());
    }

    private static Stream<Growth> betweenShards() {
        var added = new DefineQueueCommand(
                        FIRST, GROWING, 0, "growing", QueueOptions.DEFAULT.with(Map.of("form", "topic")))
                .with(new DefineQueueCommand.Inherited(1, null, true));
        return Stream.of(
                of(
                                CommandType.COPY_SUBSCRIPTION,
                                "filters",
                                (shard, i) -> shard.tell(new CopySubscriptionCommand(
                                        GROWING, new DurablePage.Durable(name(i), wide(i, 255), "", 0, false))))
                        .after(shard -> shard.send(0, added)),
                of(CommandType.RESET_OFFSETS, "consumer groups", (shard, i) -> {
                    var topic = new ResetOffsetsCommand.Topic(name(i), 1, 0, Collections.nCopies(256, 1L));
                    shard.tell(new ResetOffsetsCommand(wide(i, 1_024), true, List.of(topic)));
                }),
                of(
                        CommandType.FORWARD,
                        "message keys",
                        (shard, i) -> forward(shard, STATE, i, message(wide(i, 1_024)))),
                of(CommandType.FORWARD, "delays", (shard, i) -> forward(shard, WORK, i, delayed(i)))
                        .after(shard -> shard.takeRoomOf(HeapUse.BACKLOG)),
                of(
                                CommandType.FORWARD,
                                "filters",
                                (shard, i) -> forward(shard, TOPIC, i, message("k.".repeat(9) + "k")))
                        .afterEach(
                                (shard, i) -> keep(shard, i, TOPIC, durable(i).withFilter(matchingFilter(i))))
                        .after(shard -> shard.takeRoomOf(HeapUse.BACKLOG)),
                checkedEarlier(
                        CommandType.MARK,
                        HeapUse.BACKLOG,
                        (shard, i) -> shard.send(
                                0,
                                new MarkCommand(
                                        List.of(new MarkCommand.Marker(i, MarkCommand.Kind.BEGIN, writer(i), 1))))));
    }

    /** The message comes from the outbox of partition 0. */
    static void forward(GuardedShard shard, long queueId, int position, ByteBuffer message) {
        shard.tell(new ForwardCommand(OutboxId.fromHome(queueId), GROUP + 1, position, 1, message));
    }

    private static String matchingFilter(int i) {
        String[] words = Collections.nCopies(10, "k").toArray(String[]::new);
        Stream.of(i % 10, i / 10 % 10, i / 100).forEach(at -> words[at] = "*");
        return String.join(".", words);
    }

    /** Each is due before the previous one. */
    static ByteBuffer delayed(int i) {
        ByteBuffer out = ByteBuffer.allocate(MessageFormat.FIXED_BYTES + Long.BYTES);
        out.putInt(out.capacity() - 4).putShort((short) MessageFormat.HAS_DELAY).putInt(0);
        return out.putLong(100_000_000 - 1_000L * i).flip();
    }

    private static Growth staging(String name, int count, int bytes) {
        var claim = new ClaimCommand(
                "g", ConsumerGroupEntries.KEY_NAME, ClaimMode.RESUME, 60_000, 0, 0, ByteBuffer.allocate(0));
        return of(
                        CommandType.TRANSACT,
                        name,
                        (shard, i) -> shard.transact(TransactionStep.stage(
                                "t" + owner(i),
                                writer(owner(i)),
                                "g",
                                entries(ConsumerGroupEntries.OFFSET_PREFIX, i, count, bytes))))
                .afterEach(LargestCommands::begin)
                .after(shard -> shard.send(3, claim));
    }

    static void begin(GuardedShard shard, int i) {
        shard.transact(TransactionStep.init("t" + i, TransactionStep.Writer.NONE, i, 60_000));
        shard.transact(TransactionStep.add("t" + i, writer(i), List.of(), "g"));
    }

    static void addGroup(GuardedShard shard, int i) {
        shard.transact(TransactionStep.add("t" + owner(i), writer(owner(i)), List.of(), wide(i, 1_000)));
    }

    static TransactionStep.Writer writer(int i) {
        return new TransactionStep.Writer(i, 0);
    }

    static void claim(GuardedShard shard, int i) {
        shard.send(i, new ClaimCommand("c" + i, "key", ClaimMode.RESUME, 60_000, 0, 0, ByteBuffer.allocate(0)));
    }

    private static void keep(GuardedShard shard, int i, long queueId, SubscriptionSpec spec) {
        shard.send(i, new SubscribeCommand(queueId, 1, 1, spec, name(0)));
        if (shard.refusal == null) {
            shard.send(i, new UnsubscribeCommand(false));
        }
    }

    private static ReceiveCommand receive(int i, long queueId, SubscriptionSpec spec) {
        return new ReceiveCommand(List.of(new ReceiveCommand.Request(i, queueId, spec, 1, 1, 60_000, 60_000, false)));
    }

    private static SubscriptionSpec durable(int i) {
        return new SubscriptionSpec(name(i), "#", true);
    }

    static ByteBuffer message(String key) {
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        ByteBuffer out = ByteBuffer.allocate(MessageFormat.FIXED_BYTES + 2 + bytes.length + 1);
        out.putInt(out.capacity() - 4).putShort((short) MessageFormat.HAS_KEY).putInt(0);
        return out.putShort((short) bytes.length).put(bytes).put((byte) 1).flip();
    }

    static Map<String, String> entries(String prefix, int i, int count, int valueBytes) {
        Map<String, String> entries = new TreeMap<>();
        IntStream.range(0, count).forEach(each -> entries.put(prefix + i + ":" + each, wide(0, valueBytes)));
        return entries;
    }

    private static int owner(int i) {
        return FIRST + (i - FIRST) % OWNER_COUNT;
    }

    private static String selector(int i, int bytes) {
        return "id = '" + wide(i, bytes) + "'";
    }

    private static String name(int i) {
        return (i + "x".repeat(Names.MAX_CHARS)).substring(0, Names.MAX_CHARS);
    }

    /** So many bytes in UTF-8, and almost twice as many in the heap. */
    private static String wide(int i, int bytes) {
        return ("€" + i + "x".repeat(bytes)).substring(0, bytes - 2);
    }
}
