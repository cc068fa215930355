import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.spring.annotation.ConsumeMode;
import org.apache.rocketmq.spring.annotation.MessageModel;
import org.apache.rocketmq.spring.annotation.RocketMQMessageListener;
import org.apache.rocketmq.spring.annotation.RocketMQTransactionListener;
import org.apache.rocketmq.spring.annotation.SelectorType;
import org.apache.rocketmq.spring.core.RocketMQListener;
import org.apache.rocketmq.spring.core.RocketMQLocalTransactionListener;
import org.apache.rocketmq.spring.core.RocketMQLocalTransactionState;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.apache.rocketmq.spring.support.RocketMQHeaders;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.MessageBuilder;

/**
 * An application on RocketMQ's Spring starter, which sets only its address, credentials, groups and timeout.
 *
 * <p>Arguments: the address, the access key and the secret. Each scenario prints "ok NAME" or "failed NAME".
 */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import({
    StarterApplication.Orders.class,
    StarterApplication.RedOrders.class,
    StarterApplication.LargeOrders.class,
    StarterApplication.Steps.class,
    StarterApplication.News.class,
    StarterApplication.Flaky.class,
    StarterApplication.Reminders.class,
    StarterApplication.Payments.class,
    StarterApplication.Ledger.class
})
public class StarterApplication {
    private static final int WAIT_S = 90;

    /** A cold JVM on a loaded machine misses the default of 3 s. */
    private static final int TIMEOUT_MS = 30_000;

    private interface Scenario {
        void run(RocketMQTemplate template, ConfigurableApplicationContext beans) throws Exception;
    }

    public static void main(String[] arguments) throws InterruptedException {
        // Spring must find the classes that the launcher has compiled.
        Thread.currentThread().setContextClassLoader(StarterApplication.class.getClassLoader());
        Map<String, Object> settings = new HashMap<>(Map.of(
                "rocketmq.name-server", arguments[0],
                "rocketmq.producer.group", "shop",
                "rocketmq.producer.send-message-timeout", TIMEOUT_MS,
                "rocketmq.pull-consumer.group", "reports",
                "rocketmq.pull-consumer.topic", "reports"));
        for (String client : List.of("producer", "consumer", "pull-consumer")) {
            settings.put("rocketmq." + client + ".access-key", arguments[1]);
            settings.put("rocketmq." + client + ".secret-key", arguments[2]);
        }
        SpringApplication application = new SpringApplication(StarterApplication.class);
        application.setDefaultProperties(settings);
        ConfigurableApplicationContext beans = application.run();
        Map<String, Scenario> scenarios = Map.of(
                "sends", StarterApplication::sendsAndFilters,
                "ordered", StarterApplication::keepsOrder,
                "broadcast", StarterApplication::broadcasts,
                "pull", StarterApplication::pulls,
                "delay", StarterApplication::delays,
                "retries", StarterApplication::retries,
                "transactions", StarterApplication::answersChecks);
        List<Thread> threads = new ArrayList<>();
        scenarios.forEach((name, scenario) -> threads.add(new Thread(() -> run(beans, name, scenario))));
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join();
        }
        Runtime.getRuntime().halt(0);
    }

    private static void run(ConfigurableApplicationContext beans, String name, Scenario scenario) {
        try {
            scenario.run(beans.getBean(RocketMQTemplate.class), beans);
            System.out.println("ok " + name);
        } catch (Exception | AssertionError e) {
            System.out.println("failed " + name);
            e.printStackTrace();
        }
    }

    private static void sendsAndFilters(RocketMQTemplate template, ConfigurableApplicationContext beans)
            throws Exception {
        template.syncSend("orders:red", order("sync", 5));
        CompletableFuture<SendResult> confirm = new CompletableFuture<>();
        template.asyncSend("orders:green", order("async", 500), new SendCallback() {
            @Override
            public void onSuccess(SendResult result) {
                confirm.complete(result);
            }

            @Override
            public void onException(Throwable cause) {
                confirm.completeExceptionally(cause);
            }
        });
        expect(SendStatus.SEND_OK, confirm.get().getSendStatus());
        template.sendOneWay("orders", order("one-way", 7));
        template.syncSend("orders:red", List.of(order("batch-1", 1), order("batch-2", 200)));
        beans.getBean(Orders.class).expectInAnyOrder("sync", "async", "one-way", "batch-1", "batch-2");
        beans.getBean(RedOrders.class).expectInAnyOrder("sync", "batch-1", "batch-2");
        beans.getBean(LargeOrders.class).expectInAnyOrder("async", "batch-2");
    }

    private static Message<String> order(String body, int amount) {
        return MessageBuilder.withPayload(body)
                .setHeader("amount", amount)
                .setHeader(RocketMQHeaders.KEYS, body)
                .build();
    }

    private static void keepsOrder(RocketMQTemplate template, ConfigurableApplicationContext beans) throws Exception {
        for (int step = 0; step < 20; step++) {
            template.syncSendOrderly("steps", "step-" + step, "order-1");
        }
        for (int step = 0; step < 20; step++) {
            beans.getBean(Steps.class).expectInAnyOrder("step-" + step);
        }
    }

    /** A broadcasting consumer begins at the end, so it may miss the first messages. */
    private static void broadcasts(RocketMQTemplate template, ConfigurableApplicationContext beans) throws Exception {
        String got = null;
        for (int i = 0; i < WAIT_S && got == null; i++) {
            template.syncSend("news", "news");
            got = beans.getBean(News.class).received.poll(1, TimeUnit.SECONDS);
        }
        expect("news", got);
    }

    private static void pulls(RocketMQTemplate template, ConfigurableApplicationContext beans) {
        template.syncSend("reports", Map.of("total", 3));
        expect(List.of(Map.of("total", 3)), template.receive(Map.class, WAIT_S * 1_000L));
    }

    private static void delays(RocketMQTemplate template, ConfigurableApplicationContext beans) throws Exception {
        long sentMs = System.currentTimeMillis();
        template.syncSend("reminders", order("level", 0), TIMEOUT_MS, 2);
        template.syncSendDelayTimeSeconds("reminders", "timer", 6);
        beans.getBean(Reminders.class)
                .received
                .put(beans.getBean(Reminders.class).next());
        expect(true, System.currentTimeMillis() - sentMs >= 5_000);
        beans.getBean(Reminders.class).expectInAnyOrder("level", "timer");
    }

    private static void retries(RocketMQTemplate template, ConfigurableApplicationContext beans) throws Exception {
        template.syncSend("flaky", "job");
        beans.getBean(Flaky.class).expectInAnyOrder("job after 0 retries", "job after 1 retries");
    }

    private static void answersChecks(RocketMQTemplate template, ConfigurableApplicationContext beans)
            throws Exception {
        for (RocketMQLocalTransactionState decision : RocketMQLocalTransactionState.values()) {
            template.sendMessageInTransaction("payments", order(decision.name(), 1), decision);
        }
        beans.getBean(Payments.class).expectInAnyOrder("COMMIT", "UNKNOWN");
    }

    private static void expect(Object expected, Object actual) {
        if (!expected.equals(actual)) {
            throw new AssertionError("Expected " + expected + ", but got " + actual);
        }
    }

    abstract static class Inbox implements RocketMQListener<MessageExt> {
        final BlockingQueue<String> received = new LinkedBlockingQueue<>();

        @Override
        public void onMessage(MessageExt message) {
            received.add(new String(message.getBody(), UTF_8));
        }

        String next() throws InterruptedException {
            return Objects.requireNonNull(received.poll(WAIT_S, TimeUnit.SECONDS), "No message has come.");
        }

        void expectInAnyOrder(String... bodies) throws InterruptedException {
            Set<String> got = new HashSet<>();
            for (int i = 0; i < bodies.length; i++) {
                got.add(next());
            }
            expect(Set.of(bodies), got);
        }
    }

    @RocketMQMessageListener(topic = "orders", consumerGroup = "orders")
    static class Orders extends Inbox {}

    @RocketMQMessageListener(topic = "orders", consumerGroup = "red-orders", selectorExpression = "red")
    static class RedOrders extends Inbox {}

    @RocketMQMessageListener(
            topic = "orders",
            consumerGroup = "large-orders",
            selectorType = SelectorType.SQL92,
            selectorExpression = "amount >= 100")
    static class LargeOrders extends Inbox {}

    @RocketMQMessageListener(topic = "steps", consumerGroup = "steps", consumeMode = ConsumeMode.ORDERLY)
    static class Steps extends Inbox {}

    @RocketMQMessageListener(topic = "news", consumerGroup = "news", messageModel = MessageModel.BROADCASTING)
    static class News extends Inbox {}

    @RocketMQMessageListener(topic = "reminders", consumerGroup = "reminders")
    static class Reminders extends Inbox {}

    @RocketMQMessageListener(topic = "payments", consumerGroup = "payments")
    static class Payments extends Inbox {}

    @RocketMQMessageListener(topic = "flaky", consumerGroup = "flaky")
    static class Flaky extends Inbox {
        @Override
        public void onMessage(MessageExt message) {
            received.add(new String(message.getBody(), UTF_8) + " after " + message.getReconsumeTimes() + " retries");
            if (message.getReconsumeTimes() == 0) {
                throw new IllegalStateException("The first attempt fails on purpose.");
            }
        }
    }

    @RocketMQTransactionListener
    static class Ledger implements RocketMQLocalTransactionListener {
        @Override
        public RocketMQLocalTransactionState executeLocalTransaction(Message message, Object decision) {
            return (RocketMQLocalTransactionState) decision;
        }

        @Override
        public RocketMQLocalTransactionState checkLocalTransaction(Message message) {
            return RocketMQLocalTransactionState.COMMIT;
        }
    }
}
