package io.sluice.sqs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.local.LocalCluster;
import io.sluice.testkit.SluiceExtension;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.QueueDoesNotExistException;
import software.amazon.awssdk.services.sqs.model.ReceiptHandleIsInvalidException;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.SqsException;
import software.amazon.awssdk.services.sqs.model.TooManyEntriesInBatchRequestException;

/** A tenant that tries what it should not, beside one that works. */
@Timeout(120)
@ExtendWith(SluiceExtension.class)
final class HostileTenantIT {
    private static final int THREADS = 4;

    private static SqsAccess access;
    private static SqsClient sqs;
    private static SqsClient other;

    @BeforeAll
    static void connect(LocalCluster cluster) throws Exception {
        access = SqsAccess.make(cluster, "victim");
        sqs = access.client();
        other = SqsAccess.make(cluster, "hostile").client();
    }

    @AfterAll
    static void close() {
        sqs.close();
        other.close();
    }

    @Test
    void addressesAndReceiptsOfAnotherTenantAreWorthNothing() {
        String url = sqs.createQueue(request -> request.queueName("shared")).queueUrl();
        String own = other.createQueue(request -> request.queueName("shared")).queueUrl();
        sqs.sendMessage(request -> request.queueUrl(url).messageBody("mine"));
        Message message = sqs.receiveMessage(request -> request.queueUrl(url).waitTimeSeconds(20))
                .messages()
                .get(0);
        assertThatThrownBy(() -> other.receiveMessage(request -> request.queueUrl(url)))
                .isInstanceOf(QueueDoesNotExistException.class);
        assertThatThrownBy(() ->
                        other.deleteMessage(request -> request.queueUrl(own).receiptHandle(message.receiptHandle())))
                .isInstanceOf(ReceiptHandleIsInvalidException.class);
        sqs.changeMessageVisibility(request ->
                request.queueUrl(url).receiptHandle(message.receiptHandle()).visibilityTimeout(60));
        sqs.deleteMessage(request -> request.queueUrl(url).receiptHandle(message.receiptHandle()));
    }

    @Test
    void hugeBatchesAreRefusedAsAWhole() {
        String url = other.createQueue(request -> request.queueName("huge")).queueUrl();
        List<SendMessageBatchRequestEntry> entries = IntStream.range(0, 1_000)
                .mapToObj(i -> SendMessageBatchRequestEntry.builder()
                        .id("e" + i)
                        .messageBody("x")
                        .build())
                .toList();
        assertThatThrownBy(() ->
                        other.sendMessageBatch(request -> request.queueUrl(url).entries(entries)))
                .isInstanceOf(TooManyEntriesInBatchRequestException.class)
                .hasMessageContaining("You have sent 1000.");
    }

    /** Bodies and parameters together would be more than the node's heap. */
    @Test
    void longPollsKeepNothingOfTheirRequests() throws Exception {
        String url = sqs.createQueue(request -> request.queueName("padded")).queueUrl();
        byte[] poll = RawClient.signed(
                access,
                "ReceiveMessage",
                JsonObject.of("QueueUrl", url, "WaitTimeSeconds", 20, "Padding", "x".repeat(4_000_000)));
        List<RawClient> clients = new ArrayList<>();
        try {
            for (int i = 0; i < 60; i++) {
                clients.add(new RawClient(access.endpoint()));
                clients.get(i).send(poll);
            }
            clients.forEach(
                    each -> sqs.sendMessage(request -> request.queueUrl(url).messageBody("wake up")));
            for (RawClient client : clients) {
                assertThat(client.read()).containsAnyOf("wake up", "{}");
            }
        } finally {
            for (RawClient client : clients) {
                client.close();
            }
        }
    }

    @Test
    void longListsOfNamesAndLongHostsAreRefused() throws Exception {
        String url = sqs.createQueue(request -> request.queueName("names")).queueUrl();
        assertThatThrownBy(() ->
                        sqs.receiveMessage(request -> request.queueUrl(url).messageAttributeNames("x".repeat(5_000))))
                .hasMessageContaining("MessageAttributeNames can have");
        SqsAccess far =
                new SqsAccess(URI.create("http://" + "a.".repeat(200) + "b"), access.accessKeyId(), access.secret());
        try (RawClient client = new RawClient(access.endpoint())) {
            client.send(RawClient.signed(far, "ListQueues", new JsonObject()));
            assertThat(client.read()).contains("InvalidAddress");
        }
    }

    @Test
    void unreadAnswersAreChargedAndHoldUpTheRequestsBehindThem(LocalCluster cluster) throws Exception {
        String url = sqs.createQueue(request -> request.queueName("unread")).queueUrl();
        sqs.sendMessage(request -> request.queueUrl(url).messageBody("x".repeat(1_000_000)));
        byte[] receive = RawClient.signed(
                access,
                "ReceiveMessage",
                JsonObject.of("QueueUrl", url, "VisibilityTimeout", 0, "WaitTimeSeconds", 20));
        // A client that pipelines many more is closed.
        int requests = 10;
        try (RawClient client = new RawClient(access.endpoint())) {
            for (int i = 0; i < requests; i++) {
                client.send(receive);
            }
            while (unsentBytes(cluster) < 1e6) {
                // Goes through the log behind a receive that is under way.
                sqs.receiveMessage(request -> request.queueUrl(url).visibilityTimeout(0));
            }
            // Meanwhile the node could have served all of them.
            for (int i = 0; i < requests; i++) {
                sqs.receiveMessage(
                        request -> request.queueUrl(url).visibilityTimeout(0).waitTimeSeconds(20));
            }
            assertThat(unsentBytes(cluster)).isLessThan(4e6);
            for (int i = 0; i < requests; i++) {
                assertThat(client.read().length()).isGreaterThan(1_000_000);
            }
        }
    }

    private static double unsentBytes(LocalCluster cluster) throws IOException {
        return cluster.node(0)
                .admin("GET", "/metrics", "")
                .lines()
                .filter(line -> line.startsWith("sluice_gateway_memory_bytes") && line.contains("unsent"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    @Test
    void batchOverTheRateIsRefusedSoThatTheSdkBacksOff(LocalCluster cluster) throws Exception {
        SqsAccess limited = SqsAccess.make(cluster, "limited");
        cluster.node(0).admin("PATCH", "/v1/tenants/limited", "{\"limits\":{\"publish.bytesPerSecond\":1000}}");
        var entry = SendMessageBatchRequestEntry.builder()
                .id("a")
                .messageBody("x".repeat(200_000))
                .build();
        try (SqsClient client = limited.builder()
                .overrideConfiguration(settings -> settings.retryStrategy(retry -> retry.maxAttempts(2)))
                .build()) {
            String url =
                    client.createQueue(request -> request.queueName("slow")).queueUrl();
            assertThatThrownBy(() -> IntStream.range(0, 20)
                            .forEach(i -> client.sendMessageBatch(
                                    request -> request.queueUrl(url).entries(entry))))
                    .isInstanceOfSatisfying(SqsException.class, refused -> {
                        assertThat(refused.isThrottlingException()).isTrue();
                        assertThat(refused.numAttempts()).isEqualTo(2);
                    });
        }
    }

    @Test
    void listingQueuesCountsAsAnOperation(LocalCluster cluster) throws Exception {
        byte[] list = RawClient.signed(SqsAccess.make(cluster, "listing"), "ListQueues", new JsonObject());
        try (RawClient client = new RawClient(access.endpoint())) {
            client.send(list);
            assertThat(client.read()).isEqualTo("{}");
            cluster.node(0).admin("PATCH", "/v1/tenants/listing", "{\"limits\":{\"operations.perSecond\":1}}");
            String answer;
            do {
                client.send(list);
                answer = client.read();
            } while (answer.equals("{}"));
            assertThat(answer).contains("RequestThrottled", "operations.perSecond");
        }
    }

    @Test
    void aLongPollEndsWithTheSecretThatSignedIt(LocalCluster cluster) throws Exception {
        SqsAccess stolen = SqsAccess.make(cluster, "rotating");
        String key = "/v1/tenants/rotating/keys/sdk3";
        String secret = new JsonObject(cluster.node(0).admin("POST", key + "/rotate", "{}")).getString("key");
        try (SqsClient owner = stolen.withSecret(secret).client();
                RawClient thief = new RawClient(stolen.endpoint())) {
            String url =
                    owner.createQueue(request -> request.queueName("mails")).queueUrl();
            thief.send(
                    RawClient.signed(stolen, "ReceiveMessage", JsonObject.of("QueueUrl", url, "WaitTimeSeconds", 20)));
            owner.receiveMessage(request -> request.queueUrl(url));

            cluster.node(0).admin("DELETE", key + "/secrets/old", "");
            owner.sendMessage(request -> request.queueUrl(url).messageBody("confidential"));

            assertThat(thief.read()).doesNotContain("confidential");
        }
    }

    /** Access key ids are public: anybody can send requests in a tenant's name. */
    @Test
    void floodOfWrongSignaturesDoesNotKeepTheTenantOut() throws Exception {
        AtomicBoolean over = new AtomicBoolean();
        List<Thread> flood = new ArrayList<>();
        String url = sqs.createQueue(request -> request.queueName("flooded")).queueUrl();
        for (int i = 0; i < THREADS; i++) {
            flood.add(new Thread(() -> guess(over)));
        }
        flood.forEach(Thread::start);
        try {
            for (int i = 0; i < 200; i++) {
                assertThat(sqs.sendMessage(request -> request.queueUrl(url).messageBody("still here"))
                                .messageId())
                        .isNotBlank();
            }
        } finally {
            over.set(true);
            for (Thread thread : flood) {
                thread.join();
            }
        }
    }

    private static void guess(AtomicBoolean over) {
        try (SqsClient guessing = access.withSecret("guessed").client()) {
            while (!over.get()) {
                assertThatThrownBy(guessing::listQueues).isInstanceOf(SqsException.class);
            }
        }
    }
}
