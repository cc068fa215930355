package io.sluice.protocols.pulsar;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocols.Account;
import io.sluice.protocols.SharedKill;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.Eventually;
import io.sluice.testsupport.Sleep;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.pulsar.client.api.AuthenticationFactory;
import org.apache.pulsar.client.api.ClientBuilder;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageIdAdv;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.impl.MessageImpl;

/** Java clients with their defaults know one address of three nodes, and lose their node. The plan is the default. */
public final class PulsarFailover implements SharedKill.Scenario {
    private static final String TOPIC = "orders";

    /** The producer stays so close to the slowest subscription, so that a slow machine gets no more work. */
    private static final int MAX_LEAD = 1_500;

    private final Map<SubscriptionType, Integer> highest = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> applications = new ArrayList<>();
    private final List<History> histories = new ArrayList<>();
    private final Set<Integer> confirmed = ConcurrentHashMap.newKeySet();
    private final AtomicInteger sentCount = new AtomicInteger();
    private volatile boolean producing = true;
    private volatile boolean consuming = true;

    @Override
    public void run(SharedKill shared) throws Exception {
        try {
            runApplications(shared);
        } finally {
            threads.shutdownNow();
        }
        assertTheJudgeFindsPlantedFaults();
    }

    private void assertTheJudgeFindsPlantedFaults() {
        for (History real : histories) {
            List<History.Event> lacking = real.events().stream()
                    .filter(event -> event.number() != 100)
                    .toList();
            assertThat(faults(real, lacking)).contains("lost 100");

            List<History.Event> late = new ArrayList<>(lacking);
            real.deliveries().filter(event -> event.number() == 100).forEach(late::add);
            assertThat(faults(real, late).stream().anyMatch(fault -> fault.startsWith("acked the unseen entry")))
                    .isEqualTo(isCumulative(real.type()));
            assertThat(faults(real, late).stream().anyMatch(fault -> fault.endsWith(" overtook 100")))
                    .isEqualTo(real.type() != SubscriptionType.Shared);

            List<History.Event> counted = new ArrayList<>(real.events());
            counted.add(new History.Event(false, 100, 100, 1));
            assertThat(faults(real, counted)).containsExactly("counted a failure of 100");
        }
    }

    private List<String> faults(History real, List<History.Event> planted) {
        return new History(real.type(), planted).faults(confirmed);
    }

    private void runApplications(SharedKill shared) throws Exception {
        Account account = shared.newAccount();
        account.admin("PATCH", "", "{\"plan\":\"standard\"}");
        account.admin("PUT", "/groups/pulsar", "{}");
        String key = account.newKey("all", "publish:*/*", "consume:*/*", "manage:*/*");
        int victim = shared.victim();
        balance(account, node -> node == victim);
        ClientBuilder builder = PulsarClient.builder()
                .serviceUrl("pulsar://" + SharedNodes.PULSAR_BALANCER.address())
                .authentication(AuthenticationFactory.token(account.name() + ":" + key))
                .ioThreads(1);
        try (PulsarClient client = builder.build()) {
            for (SubscriptionType type : SubscriptionType.values()) {
                subscribe(client, type);
            }
            Producer<Integer> producer =
                    client.newProducer(Schema.INT32).topic(TOPIC).create();
            shared.awaitTurn();
            Future<?> production = threads.submit(() -> produce(producer));
            await(history -> highest.get(history.type()) >= 500);

            balance(account, node -> true);
            shared.kill();
            int later = sentCount.get() + 1_000;
            await(history -> highest.get(history.type()) > later);
            producing = false;
            production.get();
            judge();
        }
    }

    private void judge() throws Exception {
        assertThat(confirmed).as("the last send").contains(sentCount.get() - 1);
        try {
            // Message 0 was unacked when the node died, so its redelivery count is put to the test.
            await(history -> highest.get(history.type()) == sentCount.get() - 1
                    && history.numbers().containsAll(confirmed)
                    && (isCumulative(history.type())
                            || history.deliveries()
                                            .filter(event -> event.number() == 0)
                                            .count()
                                    > 1));
        } finally {
            consuming = false;
            for (Future<?> application : applications) {
                application.get();
            }
            histories.forEach(history -> assertThat(history.faults(confirmed))
                    .as("%s", history.type())
                    .isEmpty());
        }
    }

    private void await(Predicate<History> goal) {
        for (History history : histories) {
            Eventually.holds(
                    "the progress of " + history.type(),
                    () -> goal.test(new History(history.type(), List.copyOf(history.events()))));
        }
    }

    private static void balance(Account account, IntPredicate chosen) {
        SharedNodes.PULSAR_BALANCER.balance(IntStream.range(0, 3)
                .filter(chosen)
                .mapToObj(node -> account.port("pulsar", node))
                .toList());
    }

    private static boolean isCumulative(SubscriptionType type) {
        return type == SubscriptionType.Exclusive || type == SubscriptionType.Failover;
    }

    private void produce(Producer<Integer> producer) {
        List<CompletableFuture<?>> receipts = new ArrayList<>();
        AtomicInteger failedCount = new AtomicInteger();
        while (producing && !Thread.currentThread().isInterrupted()) {
            if (highest.values().stream().anyMatch(got -> sentCount.get() - failedCount.get() - got > MAX_LEAD)) {
                Sleep.ms(60, "the load stays close to its slowest consumer");
                continue;
            }
            int number = sentCount.getAndIncrement();
            receipts.add(producer.newMessage()
                    .key("k" + number % History.KEY_COUNT)
                    .value(number)
                    .sendAsync()
                    .whenComplete((id, failure) -> {
                        if (failure == null) {
                            confirmed.add(number);
                        } else {
                            failedCount.incrementAndGet();
                        }
                    }));
            if (number % 25 == 24) {
                Sleep.ms(60, "the pace of the load");
            }
        }
        for (CompletableFuture<?> receipt : receipts) {
            try {
                receipt.join();
            } catch (CompletionException e) {
                // On a loaded machine, an election can outlast the 30 s that a send waits.
                assertThat(e).hasCauseInstanceOf(PulsarClientException.TimeoutException.class);
            }
        }
    }

    private void subscribe(PulsarClient client, SubscriptionType type) throws PulsarClientException {
        History history = new History(type, Collections.synchronizedList(new ArrayList<>()));
        histories.add(history);
        highest.put(type, 0);
        AtomicBoolean withholds = new AtomicBoolean(true);
        for (int left = type == SubscriptionType.Exclusive ? 1 : 2; left > 0; left--) {
            Consumer<Integer> consumer = client.newConsumer(Schema.INT32)
                    .topic(TOPIC)
                    .subscriptionName(type.name())
                    .subscriptionType(type)
                    .subscribe();
            Random random = new Random(Long.getLong("sluice.test.seed", 1) + applications.size());
            applications.add(threads.submit(() -> {
                consume(consumer, history, random, withholds);
                return null;
            }));
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Acks fail while the node is dead, and applications go on.
    private void consume(Consumer<Integer> consumer, History history, Random random, AtomicBoolean withholds)
            throws PulsarClientException {
        long epoch = 0;
        while (consuming) {
            Message<Integer> message = consumer.receive(200, MILLISECONDS);
            if (message == null) {
                continue;
            }
            // The client checks the epoch before it takes the lock of its buffer, so an old message can slip through.
            if (isCumulative(history.type()) && ((MessageImpl<Integer>) message).getConsumerEpoch() < epoch) {
                continue;
            }
            int number = message.getValue();
            highest.merge(history.type(), number, Math::max);
            long entry = ((MessageIdAdv) message.getMessageId()).getEntryId();
            history.events().add(new History.Event(false, number, entry, message.getRedeliveryCount()));
            if (!isCumulative(history.type())) {
                if (number != 0 || !withholds.getAndSet(false)) {
                    consumer.acknowledgeAsync(message);
                }
            } else if (random.nextInt(300) == 0) {
                epoch++;
                consumer.redeliverUnacknowledgedMessages();
            } else if (random.nextInt(10) == 0) {
                history.events().add(new History.Event(true, number, entry, 0));
                consumer.acknowledgeCumulativeAsync(message);
            }
        }
    }
}
