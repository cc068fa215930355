package io.sluice.queuegroups.bus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.DeadLetter;
import io.sluice.protocol.DeadLetterReason;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueBounds;
import io.sluice.protocol.RedriveState;
import io.sluice.protocol.RoutingChange;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.Golden;
import io.sluice.queuegroups.api.ClientTags;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ConsumerAsk;
import io.sluice.queuegroups.api.ConsumerGroupPage;
import io.sluice.queuegroups.api.DeferredPage;
import io.sluice.queuegroups.api.DurablePage;
import io.sluice.queuegroups.api.ExchangeRates;
import io.sluice.queuegroups.api.ExpiryPage;
import io.sluice.queuegroups.api.ExportAsk;
import io.sluice.queuegroups.api.InspectedMessage;
import io.sluice.queuegroups.api.LinkCursor;
import io.sluice.queuegroups.api.LinkRead;
import io.sluice.queuegroups.api.MatchSurvey;
import io.sluice.queuegroups.api.MoveOrder;
import io.sluice.queuegroups.api.MoveProgress;
import io.sluice.queuegroups.api.MoveStatus;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.OutboxLoads;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.PeekedMessages;
import io.sluice.queuegroups.api.PolicyQuery;
import io.sluice.queuegroups.api.QueueCounters;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.QueuePast;
import io.sluice.queuegroups.api.QueueReports;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.RedriveStatus;
import io.sluice.queuegroups.api.RouteProbe;
import io.sluice.queuegroups.api.RoutingPage;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.Sharing;
import io.sluice.queuegroups.api.StreamRead;
import io.sluice.queuegroups.api.SubscriptionList;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.api.SubscriptionSurvey;
import io.sluice.queuegroups.api.UsePage;
import io.sluice.queuegroups.api.command.DeleteQueueCommand;
import io.sluice.queuegroups.api.command.OpenProducerCommand;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.UnsubscribeCommand;
import io.sluice.queuegroups.api.transaction.StreamProducers;
import io.sluice.queuegroups.api.transaction.TransactionPage;
import io.sluice.queuegroups.api.transaction.TransactionPhase;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WireTest {
    private static final DeadLetter DEAD_LETTER = new DeadLetter("größe", "süd", DeadLetterReason.OVERFLOW, 3, 2, 1);
    private static final long ORIGIN = new Origin(2, 7, 1).pack();

    @Test
    void commandsArriveAsTheyWereSent() {
        CommandBatch sent = new CommandBatch(
                ORIGIN,
                List.of(
                        publish(4, 1, 3),
                        new UnsubscribeCommand().from(1, 2, ORIGIN, 5),
                        new OpenProducerCommand("p", "key").from(1, 2, ORIGIN, 6)));

        CommandBatch received = roundTrip(new CommandWire(), sent);

        assertThat(received.origin()).isEqualTo(ORIGIN);
        assertThat(received.commands()).hasSize(3);
        for (int i = 0; i < 3; i++) {
            assertThat(logForm(received.commands().get(i)))
                    .isEqualTo(logForm(sent.commands().get(i)));
        }
    }

    @Test
    void messagesThatSomebodyLooksAtArriveAsTheyWereSent() {
        ByteBuffer content = ByteBuffer.wrap(new byte[] {1, 2, 3});
        PeekedMessages peeked = new PeekedMessages(
                List.of(
                        new InspectedMessage(1, 2, 3, 4, 5, 6, DEAD_LETTER, content),
                        new InspectedMessage(7, 8, 9, 10, 11, 12, null, content)),
                13);
        assertThat(roundTrip("PeekedWire", registered("sluice.peeked"), peeked)).isEqualTo(peeked);
    }

    @Test
    void everyKindOfEventArrivesAsItWasSent() {
        EventBatch sent = new EventBatch(
                ORIGIN,
                3,
                1L << 40,
                2,
                new Sharing(true, 5L << 32),
                List.of(
                        new ShardEvent.ProducerOpened(1, 2, 3),
                        new ShardEvent.ProducerFenced(1, 2),
                        new ShardEvent.Confirmed(1, 2, 3),
                        new ShardEvent.Rejected(1, 2, 3, ErrorCode.QUOTA_EXCEEDED, "vóll"),
                        new ShardEvent.Subscribed(1, 2, true, new QueueBounds(3, 4, 5)),
                        new ShardEvent.Delivered(1, 2, 3, 4, 5, 6, 7, 8, 9, null, ByteBuffer.wrap(new byte[] {8, 9})),
                        new ShardEvent.Delivered(
                                1, 2, 3, 4, 5, 6, 7, 8, 9, DEAD_LETTER, ByteBuffer.wrap(new byte[] {8, 9})),
                        new ShardEvent.Settled(1, 2, 3),
                        new ShardEvent.ConsumerClosed(1, 2, ErrorCode.NOT_FOUND, ""),
                        new ShardEvent.ConsumerState(1, 2, 3, 4, 5, 6, true),
                        new ShardEvent.ProducerLeft(1),
                        new ShardEvent.ProducerOwned(2, "web"),
                        new ShardEvent.Received(1, 9, List.of(new ShardEvent.Received.Part(2, 3, 4, 5))),
                        new ShardEvent.Received(1, 9, List.of()),
                        new ShardEvent.ReceiptsSettled(1, BitSet.valueOf(new long[] {5}), 6),
                        new ShardEvent.Failed(1, CommandType.SUBSCRIBE, ErrorCode.UNAVAILABLE, "retry")));

        assertThat(roundTrip(new EventWire(), sent)).isEqualTo(sent);
    }

    @Test
    void aResumeTellsWhichMessagesHaveFailed() {
        ShardEvent resumed = new ShardEvent.Resumed(
                new ShardEvent.Subscribed(1, 2, true, new QueueBounds(3, 4, 5)),
                new SubscriptionSpec("a", "b.#", true),
                List.of(new ShardEvent.Resumed.Held(new ClientTags(6, 7, 8), -9, 10, true)));
        EventBatch sent = new EventBatch(ORIGIN, 3, 4, 5, Sharing.UNKNOWN, List.of(resumed));
        Buffer buffer = Buffer.buffer();
        new EventWire().write(buffer, sent);
        assertThat(new EventWire().read(buffer, 0)).isEqualTo(sent);
    }

    @Test
    void eventsOfConsumersOfSeveralPartitionsArriveAsTheyWereSent() {
        ShardEvent resumed = new ShardEvent.Resumed(
                new ShardEvent.Subscribed(1, 2, true, new QueueBounds(3, 4, 5)),
                new SubscriptionSpec("a", "b.#", true)
                        .withWhere("c = 1")
                        .withExclusive(true)
                        .owned(),
                List.of(new ShardEvent.Resumed.Held(new ClientTags(6, 7, 8), -9, 10, false)));
        EventBatch sent = new EventBatch(
                ORIGIN, 3, 4, 5, Sharing.UNKNOWN, List.of(resumed, new ShardEvent.AckOverdue(1, 2, 3, 4)));
        assertThat(roundTrip(new EventWire(), sent)).isEqualTo(sent);
        sent = new EventBatch(ORIGIN, 3, 4, 5, Sharing.UNKNOWN, List.of(new ShardEvent.AckedElsewhere(1, 2, 3, 4, 5)));
        assertThat(roundTrip(new EventWire(), sent)).isEqualTo(sent);
    }

    @Test
    void aTrialArrivesAsItWasSent() {
        EventBatch sent =
                new EventBatch(ORIGIN, 3, 4, 5, Sharing.UNKNOWN, List.of(new ShardEvent.OnTrial(1, 2, 3, 4, 5, 6)));
        assertThat(roundTrip(new EventWire(), sent)).isEqualTo(sent);
    }

    @Test
    void eventsOfExchangesArriveAsTheyWereSent() {
        EventBatch sent = new EventBatch(
                ORIGIN,
                3,
                1,
                3,
                new Sharing(true, 5),
                List.of(new ShardEvent.RoutingApplied(1), new ShardEvent.Returned(1, 2, 3, 4)));
        assertThat(roundTrip(new EventWire(), sent)).isEqualTo(sent);
    }

    @Test
    void aLimitOfCreditArrivesFromFormat6On() {
        for (Sharing sharing : List.of(new Sharing(false, 5, 32 << 10), new Sharing(true, 5, 512 << 10))) {
            EventBatch sent = new EventBatch(ORIGIN, 3, 1, 6, sharing, List.of());
            assertThat(roundTrip(new EventWire(), sent)).isEqualTo(sent);
        }
        EventBatch older = new EventBatch(ORIGIN, 3, 1, 5, new Sharing(false, 5, 32 << 10), List.of());
        assertThat(roundTrip(new EventWire(), older).sharing()).isEqualTo(new Sharing(false, 5));
    }

    @Test
    void forwardingArrivesAsItWasSent() {
        EventBatch sent =
                new EventBatch(ORIGIN, 3, 1, 3, new Sharing(true, 5), List.of(new ShardEvent.Forwarding(1, 2, 3)));
        assertThat(roundTrip(new EventWire(), sent)).isEqualTo(sent);
    }

    @Test
    void consumerGroupsArriveAsTheyWereSent() {
        ShardAsk sent =
                new ShardAsk.Asking(ShardQuestion.CONSUMER_GROUPS, new ConsumerGroupPage.Query(1, "é", ":a", 2, true));
        var commit = new ConsumerGroupPage.Commit("q", 1, -2, 3, 4);
        var page = new ConsumerGroupPage(List.of(new ConsumerGroupPage.Row("é", "consumer", 2, List.of(commit))), ":é");
        assertThat(roundTrip(new AskWire(), sent)).isEqualTo(sent);
        assertThat(roundTrip(registered("sluice.consumer-groups"), page)).isEqualTo(page);
    }

    @Test
    void transactionsAndProducersArriveAsTheyWereSent() {
        var writer = new TransactionStep.Writer(1, 2);
        var topic = new TransactionPage.Topic("q", ByteBuffer.wrap(new byte[] {5}));
        var row = new TransactionPage.Row("é", writer, 3, TransactionPhase.OPEN, true, 4, 5, 6, List.of(topic));
        var page = new TransactionPage(List.of(row), new TransactionPage.Cursor(7, 8), 9);
        var producers = new StreamProducers(List.of(List.of(), List.of(new StreamProducers.Row(writer, 3, 4, 5))));
        ShardAsk sent = new ShardAsk.Asking(ShardQuestion.TRANSACTIONS, TransactionPage.Query.all(1, page.next()));

        assertThat(roundTrip(new AskWire(), sent)).isEqualTo(sent);
        assertThat(roundTrip(registered("sluice.transaction-page"), page)).isEqualTo(page);
        assertThat(roundTrip(registered("sluice.stream-producers"), producers)).isEqualTo(producers);
    }

    @Test
    void aRouteProbeAndItsResultArriveAsTheyWereSent() {
        ShardAsk sent =
                new ShardAsk.Asking(ShardQuestion.ROUTE, new RouteProbe(1, "é", ByteBuffer.wrap(new byte[] {1, 2})));
        RouteProbe.Result result = new RouteProbe.Result(List.of("a@b"), List.of("later"), "", 3);
        assertThat(roundTrip(new AskWire(), sent)).isEqualTo(sent);
        assertThat(roundTrip(registered("sluice.route"), result)).isEqualTo(result);
    }

    @Test
    void aSurveyArrivesAsItWasSent() {
        ByteBuffer bytes = ByteBuffer.wrap(new byte[] {1, 2});
        ShardAsk sent = new ShardAsk.Asking(
                ShardQuestion.SURVEY,
                new QueueSurvey.Query(1, 2, List.of(new QueueSurvey.Proposed(3, true, bytes)), bytes, 4));
        QueueSurvey.Excess excess = new QueueSurvey.Excess(6, 7, 8, true, 9, false);
        QueueSurvey page =
                new QueueSurvey(List.of(new QueueSurvey.Surveyed(1, "q", bytes, 2, 3, 1, 4, 5, excess)), 1, 2, 3, true);
        assertThat(roundTrip(new AskWire(), sent)).isEqualTo(sent);
        assertThat(roundTrip(registered("sluice.survey"), page)).isEqualTo(page);
    }

    @Test
    void whatWaitsInOutboxesArrivesAsItWasSent() {
        List<QueueSurvey.Arriving> arrivals = List.of(new QueueSurvey.Arriving(3, 4, 5, 6));
        for (ShardAsk sent : List.of(
                new ShardAsk.Asking(ShardQuestion.OUTBOXES, new OutboxLoads.Query(1, List.of(2L, 3L))),
                new ShardAsk.Asking(
                        ShardQuestion.SURVEY,
                        new QueueSurvey.Query(
                                1, 2, List.of(), ByteBuffer.allocate(0), 0, arrivals, QueueSurvey.Subject.QUEUES)))) {
            assertThat(roundTrip(new AskWire(), sent)).isEqualTo(sent);
        }
        OutboxLoads loads = new OutboxLoads(List.of(new OutboxLoads.Load(1, 2, true, 3, 4)));
        assertThat(roundTrip(registered("sluice.outboxes"), loads)).isEqualTo(loads);
    }

    @Test
    void historiesBindingsAndRatesArriveAsTheyWereSent() {
        for (ShardAsk sent : List.of(
                new ShardAsk.Asking(ShardQuestion.QUEUE_PAST, new QueuePast.Query(1, 2)),
                new ShardAsk.Asking(ShardQuestion.QUEUE_BINDINGS, new RoutingPage.OfQueue(1, 2, 3, 4)),
                new ShardAsk.Asking(ShardQuestion.EXCHANGE_RATES, new ExchangeRates.Query(1, List.of("x"))))) {
            assertThat(roundTrip(new AskWire(), sent)).isEqualTo(sent);
        }
        QueuePast past = new QueuePast(List.of(new QueuePast.Point(1, 2, 3, 4, 5, 6, 7)));
        assertThat(roundTrip(registered("sluice.queue-past"), past)).isEqualTo(past);
        ExchangeRates rates = new ExchangeRates(List.of(new ExchangeRates.Row("x", 1, 2, 3, 4)));
        assertThat(roundTrip(registered("sluice.exchange-rates"), rates)).isEqualTo(rates);
    }

    @Test
    void aSurveyOfASubscriptionArrivesAsItWasSent() {
        ShardAsk sent =
                new ShardAsk.Asking(ShardQuestion.SUBSCRIPTION_SURVEY, new SubscriptionSurvey.Query(1, 2, "s", 3));
        assertThat(roundTrip(new AskWire(), sent)).isEqualTo(sent);
        var found = new SubscriptionSurvey(
                List.of(new DurablePage.Durable("s", "#", "n = 1", 1, true)), "no", 2, 3, 4, 5, 6);
        assertThat(roundTrip(registered("sluice.subscription-survey"), found)).isEqualTo(found);
        var match = new MatchSurvey(found.named(), "no", 2, true, 3, 4);
        assertThat(roundTrip(registered("sluice.match-survey"), match)).isEqualTo(match);
    }

    @Test
    void theQueriesOfALinkArriveAsTheyWereSent() {
        StreamRead read = StreamRead.search(1, List.of(new StreamRead.Cursor(2, 3, 4, 5, 6, 7)));
        for (ShardAsk sent : List.of(
                new ShardAsk.Asking(ShardQuestion.LINKED_STREAMS, new LinkRead(8, new LinkRead.Terms(9, "a.#"), read)),
                new ShardAsk.Asking(ShardQuestion.LINK_CURSOR, new LinkCursor.Query(1, 2, 3, 4)))) {
            assertThat(roundTrip(new AskWire(), sent)).isEqualTo(sent);
        }
        LinkCursor cursor = new LinkCursor(1, 2, 3);
        assertThat(roundTrip(registered("sluice.link-cursor"), cursor)).isEqualTo(cursor);
    }

    @Test
    void pagesOfDeferredMessagesCrossTheBus() {
        var cursor = new DeferredPage.Cursor(4, 5);
        var query =
                new DeferredPage.Query(1, 2, 3, DeferredPage.Part.OVERDUE, cursor, 6, "key", "shop", List.of(7L), true);
        ShardAsk sent = new ShardAsk.Asking(ShardQuestion.DEFERRED, query);
        assertThat(roundTrip(new AskWire(), sent)).isEqualTo(sent);
        var item = new DeferredPage.Item(1, "q", 2, 3, 4, true, 5, ByteBuffer.wrap(new byte[] {6, 7}));
        EventBatch decided = new EventBatch(ORIGIN, 3, 4, 5, Sharing.UNKNOWN, List.of(new ShardEvent.Decided(1, 2)));
        assertThat(roundTrip(new EventWire(), decided)).isEqualTo(decided);
        DeferredPage page = new DeferredPage(List.of(item), cursor);
        assertThat(roundTrip(registered("sluice.deferred-page"), page)).isEqualTo(page);
    }

    @Test
    void aSurveyOfUnroutedMessagesArrivesAsItWasSent() {
        ShardAsk sent = new ShardAsk.Asking(
                ShardQuestion.SURVEY,
                new QueueSurvey.Query(
                        1, 2, List.of(), ByteBuffer.allocate(0), 3, List.of(), QueueSurvey.Subject.AT_RISK));
        assertThat(roundTrip(new AskWire(), sent)).isEqualTo(sent);
    }

    @Test
    void aQuestionForUseAndItsAnswerArriveAsTheyWereSent() {
        ShardAsk sent = new ShardAsk.Asking(
                ShardQuestion.USE,
                new UsePage.Query(1, UsePage.Subject.ROUTING, 2, "a", ByteBuffer.wrap(new byte[] {3}), 4));
        assertThat(roundTrip(new AskWire(), sent)).isEqualTo(sent);
        UsePage page = new UsePage(List.of(new UsePage.Row("a", 1, 2, UsePage.UNKNOWN)), 3);
        assertThat(roundTrip("UsePage", registered("sluice.use-page"), page)).isEqualTo(page);
    }

    @Test
    void aRequestForPoliciesArrivesAsItWasSent() {
        ShardAsk sent = new ShardAsk.Asking(ShardQuestion.POLICIES, new PolicyQuery(1, 2, 3, List.of(4L)));
        assertThat(roundTrip(new AskWire(), sent)).isEqualTo(sent);
    }

    @Test
    void aRequestForBindingsArrivesAsItWasSent() {
        ShardAsk sent = new ShardAsk.Asking(ShardQuestion.ROUTING, new RoutingPage.Wanted(1, true, 2, 3));
        assertThat(roundTrip(new AskWire(), sent)).isEqualTo(sent);
    }

    @Test
    void bindingsArriveAsTheyWereSent() {
        RoutingPage sent = RoutingPage.of(Map.of(1L, new RoutingChange.Bind(BindingSpec.of("x", "q", "k"))));
        assertThat(roundTrip("RoutingWire", registered("sluice.routing"), sent)).isEqualTo(sent);
    }

    @Test
    void requestsAndFiguresArriveAsTheyWereSent() {
        ShardAsk stats = new ShardAsk.Asking(
                ShardQuestion.STATS, new QueueReports.Query(List.of(new QueueId(1, 2), new QueueId(1, 3))));
        assertThat(roundTrip(new AskWire(), stats)).isEqualTo(stats);
        assertThat(roundTrip(new AskWire(), new ShardAsk.Versions())).isEqualTo(new ShardAsk.Versions());
        ShardAsk.Define define = new ShardAsk.Define(new DeleteQueueCommand(3, 4).forGroup(1, 2));
        ShardAsk.Define received = (ShardAsk.Define) roundTrip(new AskWire(), define);
        assertThat(logForm(received.command())).isEqualTo(logForm(define.command()));
        QueueStats figures =
                new QueueStats(15, 16, 1, 2, 3, 4, 5, 6, 7, 8, new QueueCounters(9, 10, 11, 12, 13, 14, 15));
        List<QueueDetails.Lane> lanes = List.of(new QueueDetails.Lane(1, 2, 3, 4), new QueueDetails.Lane(5, 6, 7, 8));
        QueueDetails full =
                new QueueDetails(figures, lanes, new RedriveStatus("größe", 1, 2, 3, 4, RedriveState.STOPPED));
        QueueReports.Report busy = new QueueReports.Report(full, 1.5, 2.5, false);
        QueueReports.Report stopped = new QueueReports.Report(new QueueDetails(figures, List.of(), null), 0, 0, true);
        for (QueueReports.Report report : List.of(busy, stopped)) {
            QueueReports one = new QueueReports(Map.of(7L, report));
            assertThat(roundTrip(new QueueReportsWire(), one)).isEqualTo(one);
        }
        // Not pinned: several come in any order.
        QueueReports both = new QueueReports(Map.of(7L, busy, 8L, stopped));
        Buffer bytes = Buffer.buffer();
        new QueueReportsWire().write(bytes, both);
        assertThat(new QueueReportsWire().read(bytes, 0)).isEqualTo(both);
    }

    @Test
    void namedFiguresFollowTheBytesThatEarlierReleasesRead() {
        QueueDetails plain =
                new QueueDetails(new QueueStats(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, QueueCounters.NONE), List.of(), null);
        QueueDetails named = plain.with("größe", 5).with("keys", -1);
        Buffer before = Buffer.buffer();
        Buffer after = Buffer.buffer();
        new StatsWire().write(before, plain);
        new StatsWire().write(after, named);
        assertThat(after.getBytes()).startsWith(before.getBytes());

        QueueReports.Report report = new QueueReports.Report(named, 0, 0, false);
        QueueReports both = new QueueReports(Map.of(7L, report, 8L, report));
        Buffer bytes = Buffer.buffer();
        new QueueReportsWire().write(bytes, both);
        assertThat(new QueueReportsWire().read(bytes, 0)).isEqualTo(both);
    }

    /** A node of another release looks a codec up by its name. */
    @Test
    void codecsKeepTheirNames() {
        String names = "commands events ask report stats survey outboxes move-status move-progress peeked stream-page"
                + " route routing locals consumer-groups usage-page expiry-page export subscriptions";
        assertThat(BusCodecs.forms().keySet())
                .containsAll(Stream.of(names.split(" "))
                        .map(name -> "sluice." + name)
                        .toList());
    }

    @Test
    void questionsShareTheNameOfAnAnswerOnlyWithItsRecord() {
        assertThat(ShardQuestion.all().stream()
                        .map(each -> Map.entry(each.answerName(), each.answer()))
                        .distinct())
                .extracting(Map.Entry::getKey)
                .doesNotHaveDuplicates();
    }

    /** The samples of the releases lack these. */
    @Test
    void furtherQueriesKeepTheBytesOfFormat4() {
        String one = "0000000000000001";
        String two = "0000000000000002";
        String peek = "0106" + one + two + one + two + "0000000503";
        Map<ShardAsk, String> samples = Map.of(
                new ShardAsk.Asking(ShardQuestion.EXPIRY, new ExpiryPage.Query(1, 2)),
                "011601" + one + two,
                new ShardAsk.Asking(ShardQuestion.EXPORT, new ExportAsk(ExportAsk.Step.CAPTURE, 1, 2, List.of(), 1)),
                "01150101" + one + two + "00000000" + one,
                new ShardAsk.Asking(ShardQuestion.PEEK, new Peek(1, 2, 1, Peek.Part.LANES, 2, 5, false)),
                peek + "00",
                new ShardAsk.Asking(ShardQuestion.PEEK, new Peek(1, 2, 1, Peek.Part.LANES, 2, 5, true, true)),
                peek + "02");
        samples.forEach((ask, hex) -> {
            Buffer bytes = Buffer.buffer();
            new AskWire().write(bytes, ask);
            assertThat(bytes.getBytes()).isEqualTo(HexFormat.of().parseHex(hex));
            assertThat(new AskWire().read(bytes, 0)).isEqualTo(ask);
        });
    }

    @Test
    void anOrderOnTheWireMustNameEveryComponent() {
        assertThatThrownBy(() -> new RecordLayout<>(QueueId.class, "queueId", "queueId"))
                .hasMessageContaining("[groupId, queueId]");
    }

    @Test
    void questionsAboutOneQueueArriveAsTheyWereSent() {
        ShardAsk look = new ShardAsk.Asking(ShardQuestion.PEEK, new Peek(1, 2, 3, Peek.Part.UNACKED, 4, 5, true));
        assertThat(roundTrip(new AskWire(), look)).isEqualTo(look);
        ShardAsk list = new ShardAsk.Asking(ShardQuestion.SUBSCRIPTIONS, new SubscriptionList.Query(1, 2, "south", 3));
        ShardAsk wide = new ShardAsk.Asking(ShardQuestion.SUBSCRIPTIONS, new SubscriptionList.Query(1, 2, "süd", 3));
        Buffer bytes = Buffer.buffer();
        new AskWire().write(bytes, wide);
        assertThat(new AskWire().read(bytes, 0)).isEqualTo(wide);
        assertThat(roundTrip(new AskWire(), list)).isEqualTo(list);
        SubscriptionList found =
                new SubscriptionList(List.of(new SubscriptionStats("name", "filter", true, false, 4, 5, 6, 7, 8, 9)));
        assertThat(roundTrip(new SubscriptionsWire(), found)).isEqualTo(found);
    }

    @Test
    void countsOfASubscriptionArriveAsTheyWereSent() {
        SubscriptionList found = new SubscriptionList(List.of(new SubscriptionStats(
                "name", "#", true, false, 4, 5, 6, 7, 8, 9, 10, "a = 1", 11, SubscriptionMode.DEFAULT)));
        assertThat(roundTrip(new SubscriptionsWire(), found)).isEqualTo(found);
    }

    @Test
    void offsetsOfAStreamArriveAsTheyWereSent() {
        SubscriptionList found = new SubscriptionList(List.of(new SubscriptionStats(
                "name", "#", true, false, 4, 5, 6, 7, 8, 9, 10, "", 0, SubscriptionMode.DEFAULT)));
        assertThat(roundTrip(new SubscriptionsWire(), found)).isEqualTo(found);
        ShardEvent delivered =
                new ShardEvent.Delivered(1, 2, 3, 4, 5, 6, 7, 8, 9, null, ByteBuffer.wrap(new byte[] {8, 9}), 10, 0);
        EventBatch sent = new EventBatch(ORIGIN, 3, 4, 3, Sharing.UNKNOWN, List.of(delivered));
        assertThat(roundTrip(new EventWire(), sent)).isEqualTo(sent);
    }

    @Test
    void movesArriveAsTheyWereSent() {
        ShardAsk move = new ShardAsk.Move(new MoveOrder(1, 2, 3, 4));
        assertThat(roundTrip(new AskWire(), move)).isEqualTo(move);
        ShardAsk state = new ShardAsk.Asking(ShardQuestion.MOVE_STATUS, new MoveStatus.Query(1, 2));
        assertThat(roundTrip(new AskWire(), state)).isEqualTo(state);
        MoveStatus status = new MoveStatus(MoveStatus.Stage.ARRIVING, 5, 6);
        assertThat(roundTrip("MoveStatusWire", registered("sluice.move-status"), status))
                .isEqualTo(status);
        MoveProgress progress = new MoveProgress(MoveProgress.State.CALLED_OFF, "größer");
        assertThat(roundTrip("MoveProgressWire", registered("sluice.move-progress"), progress))
                .isEqualTo(progress);
    }

    @Test
    void reportsArriveAsTheyWereSent() {
        LoopReport report = new LoopReport(
                ORIGIN, List.of(new ConsumerAsk(1, 2, 3, 4, ConsumerAsk.NO_TAG), new ConsumerAsk(5, 6, 7, 8, 9)));
        assertThat(roundTrip("LoopReportWire", registered("sluice.report"), report))
                .isEqualTo(report);
    }

    @Test
    void everyFormRefusesAVersionThatItDoesNotKnow() {
        Buffer bytes = Buffer.buffer().appendByte((byte) 99).appendBytes(new byte[64]);

        for (LocalCodec.WireForm<?> form : List.of(
                new CommandWire(),
                new EventWire(),
                new AskWire(),
                new StatsWire(),
                new QueueReportsWire(),
                registered("sluice.report"),
                registered("sluice.move-status"),
                registered("sluice.move-progress"))) {
            assertThatThrownBy(() -> form.read(bytes, 0))
                    .as(form.getClass().getSimpleName())
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("version 99, this node reads 1");
        }
    }

    @Test
    void whatThisReleaseDoesNotKnowInABatchCostsNothingElse() {
        ShardCommand known = new UnsubscribeCommand().from(1, 2, ORIGIN, 5);
        Buffer commands = Buffer.buffer();
        new CommandWire().write(commands, new CommandBatch(ORIGIN, List.of(publish(4, 1, 3), known)));
        commands.setByte(13 + 4, (byte) 200);
        assertThat(new CommandWire().read(commands, 0).commands())
                .singleElement()
                .extracting(ShardCommand::type)
                .isEqualTo(CommandType.UNSUBSCRIBE);

        ShardEvent confirmed = new ShardEvent.Confirmed(1, 2, 3);
        EventBatch batch =
                new EventBatch(ORIGIN, 3, 4, 1, Sharing.UNKNOWN, List.of(new ShardEvent.ProducerLeft(1), confirmed));
        Buffer events = Buffer.buffer();
        new EventWire().write(events, batch);
        int first = events.length() - (4 + 9 + 16) - 9;
        events.setByte(first, (byte) 200);
        assertThat(new EventWire().read(events, 0).events()).containsExactly(confirmed);
    }

    @Test
    void aConfirmKeepsItsOffset() {
        List<ShardEvent> confirms = List.of(new ShardEvent.Confirmed(1, 2, 3), new ShardEvent.Confirmed(1, 4, 5, 6));
        Buffer events = Buffer.buffer();
        new EventWire().write(events, new EventBatch(ORIGIN, 3, 4, 1, Sharing.UNKNOWN, confirms));
        assertThat(new EventWire().read(events, 0).events()).isEqualTo(confirms);
    }

    @Test
    void aCommandOfANewerLayoutArrivesForTheLeaderToRefuse() {
        ShardCommand known = new UnsubscribeCommand().from(1, 2, ORIGIN, 5);
        ShardCommand newer =
                new ShardCommand(known.type(), 7, 0, 1, 2, ORIGIN, 5, known.head(), ByteBuffer.allocate(0));
        CommandBatch received = roundTrip(new CommandWire(), new CommandBatch(ORIGIN, List.of(newer)));
        assertThat(received.commands().get(0).isSupportedIn(6)).isFalse();
        assertThat(received.commands().get(0).isSupportedIn(7)).isTrue();
    }

    private static ShardCommand publish(long sender, long firstSequence, int count) {
        ByteBuffer messages = ByteBuffer.allocate(count * 14);
        for (int i = 0; i < count; i++) {
            messages.putInt(10).putShort((short) 0).putInt(0).putInt(i);
        }
        List<PublishCommand.Section> sections = List.of(new PublishCommand.Section(6, count, count * 14, 0));
        return new PublishCommand(1, firstSequence, false, sections, messages.flip()).from(3, 5, 0, sender);
    }

    /** The form that the bus uses under this name. */
    @SuppressWarnings("unchecked")
    static LocalCodec.WireForm<Object> registered(String name) {
        return (LocalCodec.WireForm<Object>) BusCodecs.forms().get(name);
    }

    static <T> T roundTrip(LocalCodec.WireForm<T> form, T value) {
        return roundTrip(form.getClass().getSimpleName(), form, value);
    }

    private static <T> T roundTrip(String pinnedAs, LocalCodec.WireForm<T> form, T value) {
        Buffer buffer = Buffer.buffer().appendString("before");
        int position = buffer.length();
        form.write(buffer, value);
        Golden.assertPinned("bus.hex", pinnedAs, buffer.getBytes(position, buffer.length()));
        return form.read(buffer, position);
    }

    private static ByteBuffer logForm(ShardCommand command) {
        ByteBuffer bytes = ByteBuffer.allocate(command.sizeBytes());
        command.writeTo(bytes);
        return bytes.flip();
    }

    @Test
    void failureCountsAndAnswersToPrefetchesCrossTheWire() {
        ShardEvent failed =
                new ShardEvent.Delivered(1, 2, 3, 4, 5, 6, 7, 8, 9, null, ByteBuffer.wrap(new byte[] {8}), 0, 2);
        EventBatch sent = new EventBatch(
                ORIGIN, 3, 4, 3, Sharing.UNKNOWN, List.of(failed, new ShardEvent.PrefetchApplied(1, 2, 3, 4)));
        assertThat(roundTrip(new EventWire(), sent)).isEqualTo(sent);
    }
}
