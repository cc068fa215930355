package com.example.billing;

import static io.sluice.spring.SluiceHeaders.DELIVERY_COUNT;
import static io.sluice.spring.SluiceHeaders.KEY;
import static io.sluice.spring.SluiceHeaders.RECEIVED_KEY;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.sluice.protocol.Interchange;
import io.sluice.client.Delivery;
import io.sluice.client.SluiceClient;
import io.sluice.client.SluiceException;
import io.sluice.spring.SluiceAutoConfiguration;
import io.sluice.spring.SluiceErrorHandler;
import io.sluice.spring.SluiceListener;
import io.sluice.spring.SluiceTemplate;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testkit.Tenant;
import java.io.IOException;
import java.time.LocalDate;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.Headers;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.messaging.support.MessageBuilder;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/** The kinds of listeners. Each test runs one of them in a small application. */
@ExtendWith({SluiceExtension.class, OutputCaptureExtension.class})
@Timeout(120)
class ListenersIT {
    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    private final BlockingQueue<Object> seen = new LinkedBlockingQueue<>();
    private Tenant shop;

    record Order(int itemCount, LocalDate due) {}

    @BeforeEach
    void createQueues(Tenant tenant) throws IOException {
        shop = tenant;
        shop.createQueue("g/out");
        shop.createQueue("g/in", "{\"maxDeliveries\": 1, \"deadLetterQueue\": \"out\", \"orderByKey\": true}");
    }

    @AfterEach
    void stop() {
        context.close();
    }

    @Test
    void jsonAndHeadersFillParametersWithTheApplicationsMapper() throws Exception {
        context.registerBean(
                JsonMapper.class,
                () -> JsonMapper.builder()
                        .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                        .build());
        SluiceTemplate template = start(new Object() {
            @SluiceListener("g/in")
            public void take(
                    List<Order> orders,
                    @Header("tries") int tries,
                    @Header(name = "region", defaultValue = "eu") String region,
                    @Header("note") Optional<String> note,
                    @Headers Map<String, String> all,
                    Message<String> whole) {
                seen.add(List.of(orders, tries, region, note, all.get("content-type"), whole.getPayload()));
            }
        });
        List<Order> orders = List.of(new Order(2, LocalDate.of(2030, 1, 31)));
        template.send("g/in", template.convert(orders).withHeader("tries", "3"));
        assertEquals(
                List.of(
                        orders,
                        3,
                        "eu",
                        Optional.empty(),
                        "application/json",
                        "[{\"item_count\":2,\"due\":\"2030-01-31\"}]"),
                seen.take());

        // Without the header it becomes a dead letter.
        template.send("g/in", "[]");
        assertEquals("[]", nextOut());
    }

    @Test
    void aResultAnswersARequestOrGoesToAQueue() {
        SluiceTemplate template = start(new Object() {
            @SluiceListener(value = "g/in", concurrency = 2)
            @SendTo("g/out")
            public CompletableFuture<Integer> price(Order order) {
                return CompletableFuture.supplyAsync(() -> 10 * order.itemCount());
            }
        });
        assertEquals(20, template.request("g/in", new Order(2, null), Integer.class));
        template.convertAndSend("g/in", new Order(3, null));
        assertEquals("30", nextOut());
    }

    @Test
    void aReplyThatIsAFailureIsThrown() {
        SluiceTemplate template = start(new Object() {
            @SluiceListener("g/in")
            public Message<String> price(String order, Delivery request) {
                return MessageBuilder.withPayload("null")
                        .setHeader("fail", Interchange.wantsOutcome(request.headers()) ? "no such order" : "unasked")
                        .setHeader("fail-code", 404)
                        .build();
            }
        });
        assertEquals(
                "the request to g/in failed with code 404: no such order",
                assertThrows(SluiceException.class, () -> template.request("g/in", "7", Integer.class))
                        .reason());
    }

    @Test
    void eachMessageOfACollectionIsAResult() {
        SluiceTemplate template = start(new Object() {
            @SluiceListener(value = "g/in", keepKey = true)
            @SendTo("g/out")
            public CompletableFuture<List<Message<String>>> split(List<String> words) {
                return CompletableFuture.completedFuture(words.stream()
                        .map(word -> MessageBuilder.withPayload(word)
                                .setHeader("word", word)
                                .build())
                        .toList());
            }
        });
        template.send("g/in", template.convert(List.of()).withKey("k"));
        template.send("g/in", template.convert(List.of("a", "b")).withKey("k"));
        assertEquals(List.of("k", Map.of("word", "a"), "a"), nextWhole());
        assertEquals(List.of("k", Map.of("word", "b"), "b"), nextWhole());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aResultHasTheKeyOnlyIfItAsksForIt(boolean keepKey) {
        class Copying {
            Object copy(Message<String> message, String key, int count) {
                MessageHeaders headers = message.getHeaders();
                return MessageBuilder.withPayload(List.of(
                                key, count, headers.getOrDefault(RECEIVED_KEY, "-"), headers.get(DELIVERY_COUNT)))
                        .copyHeaders(headers)
                        .setHeader(KEY, message.getPayload().equals("own") ? 17 : headers.get(KEY))
                        .build();
            }
        }
        Object keeping = new Copying() {
            @SluiceListener(value = "g/in", keepKey = true)
            @SendTo("g/out")
            public Object take(
                    Message<String> message,
                    @Header(name = RECEIVED_KEY, defaultValue = "-") String key,
                    @Header(DELIVERY_COUNT) int count) {
                return copy(message, key, count);
            }
        };
        Object plain = new Copying() {
            @SluiceListener("g/in")
            @SendTo("g/out")
            public Object take(Message<String> message, Delivery delivery) {
                return copy(message, delivery.key().isEmpty() ? "-" : delivery.key(), delivery.deliveryCount());
            }
        };
        SluiceTemplate template = start(keepKey ? keeping : plain);
        Map<String, String> headers = Map.of("content-type", "application/json", "region", "eu");

        template.send("g/in", template.convert("").withKey("ada").withHeader("region", "eu"));
        assertEquals(List.of(keepKey ? "ada" : "", headers, "[\"ada\",1,\"ada\",1]"), nextWhole());
        template.send("g/in", template.convert("own").withKey("bob").withHeader("region", "eu"));
        assertEquals(List.of("17", headers, "[\"bob\",1,\"bob\",1]"), nextWhole());
        template.send(
                "g/in",
                template.convert("").withHeaders(Map.of("region", "eu", KEY, "forged", RECEIVED_KEY, "forged")));
        assertEquals(List.of("", headers, "[\"-\",1,\"-\",1]"), nextWhole());
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic", "stream", "state", "work"})
    void concurrentConsumersHandleEachMessageOnce(String form) throws Exception {
        shop.createQueue("g/events", "{\"form\": \"" + form + "\"}");
        CountDownLatch allBusy = new CountDownLatch(4);
        SluiceTemplate template = start(new Object() {
            @SluiceListener(value = "g/events", concurrency = 4, prefetch = 1)
            public void take(int number) throws InterruptedException {
                seen.add(number);
                allBusy.countDown();
                allBusy.await();
            }
        });
        IntStream.range(0, 4)
                .forEach(i -> template.send("g/events", template.convert(i).withKey("k" + i)));
        allBusy.await();
        context.close();
        assertEquals(List.of(0, 1, 2, 3), seen.stream().sorted().toList());
    }

    @Test
    void batchesGatherSingleMessagesInOrderAndOnlyTheBadOneFails() throws Exception {
        CountDownLatch published = new CountDownLatch(1);
        List<Integer> sizes = new CopyOnWriteArrayList<>();
        SluiceTemplate template = start(new Object() {
            @SluiceListener(value = "g/in", batchSize = 5)
            public void take(List<Integer> numbers, List<Delivery> deliveries) throws Exception {
                published.await();
                sizes.add(deliveries.size());
                if (numbers.contains(13)) {
                    throw new IOException("unlucky");
                }
                seen.addAll(numbers);
            }
        });
        IntStream.range(0, 20)
                .forEach(i -> template.send("g/in", template.convert(i).withKey("k")));
        published.countDown();
        for (int i = 0; i < 20; i++) {
            assertEquals(String.valueOf(i), i == 13 ? nextOut() : seen.take().toString());
        }
        assertEquals(5, Collections.max(sizes));
    }

    @Test
    void anErrorHandlerAnswersOrLetsTheMessageFail(CapturedOutput log) throws Exception {
        context.registerBean("sluiceErrorHandler", SluiceErrorHandler.class, () -> (delivery, error) -> {
            if (error instanceof IOException) {
                throw error;
            }
            return "no order";
        });
        SluiceTemplate template = start(new Object() {
            @SluiceListener("g/in")
            public void take(Order order) throws IOException {
                throw new IOException("the printer is off");
            }
        });
        assertEquals("no order", template.request("g/in", "{", String.class));
        template.send("g/in", "{\"itemCount\":1}");
        assertEquals("{\"itemCount\":1}", nextOut());
        while (!log.getAll().contains("Sluice: java.io.IOException: the printer is off")) {
            Thread.sleep(20);
        }
    }

    @Test
    void aWrongSignatureStopsTheStart() {
        Exception refusal = assertThrows(
                RuntimeException.class,
                () -> start(new Object() {
                    @SluiceListener(value = "g/in", batchSize = 5)
                    public void take(String one) {}
                }));
        assertTrue(refusal.getCause().getMessage().contains("parameter 1 must be a List"));
    }

    private SluiceTemplate start(Object listener) {
        context.getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource(
                        "test", Map.of("sluice.url", shop.url(), "sluice.connect-timeout", "60s")));
        context.register(SluiceAutoConfiguration.class);
        context.registerBean("listener", Object.class, () -> listener);
        context.refresh();
        return context.getBean(SluiceTemplate.class);
    }

    private List<Object> nextWhole() {
        var message = context.getBean(SluiceClient.class)
                .receiver("g/out")
                .receive(1, 60_000)
                .get(0);
        return List.of(message.key(), message.headers(), new String(message.body(), UTF_8));
    }

    private String nextOut() {
        return new String(
                context.getBean(SluiceClient.class)
                        .receiver("g/out")
                        .receive(1, 60_000)
                        .get(0)
                        .body(),
                UTF_8);
    }
}
