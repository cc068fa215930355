package io.sluice.protocols;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.testsupport.Eventually;
import io.sluice.testsupport.Sleep;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.QueueDoesNotExistException;
import software.amazon.awssdk.services.sqs.model.SqsException;

/** Producers and consumers of the SDK on each node of a cluster, while the leader is killed and the group moves. */
@InCluster
@Timeout(300)
@ExtendWith(SharedNodes.class)
final class SqsFailoverIT {
    private static final String GROUP = "/groups/jobs";
    private static final int STEP_MESSAGES = 100;

    private final List<SqsClient> clients = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> producers = new ArrayList<>();
    private final List<Future<?>> consumers = new ArrayList<>();
    private final AtomicInteger numbers = new AtomicInteger();
    private final Set<String> confirmed = ConcurrentHashMap.newKeySet();
    private final Set<String> received = ConcurrentHashMap.newKeySet();
    /** A permit for each answer that the load got, and for each of its threads that ended. */
    private final Semaphore steps = new Semaphore(0);

    private volatile boolean sending = true;
    /** At full speed the producers would take the CPU from a node that starts. */
    private volatile boolean starting;

    @AfterEach
    void stop() {
        threads.shutdownNow();
        clients.forEach(SqsClient::close);
    }

    @Test
    void confirmedMessagesAndReceiptsSurviveAKillARestartAndAMove(Account account) throws Exception {
        LocalCluster cluster = account.cluster();
        connectToEachNode(account);
        String held = fillFifoQueue();
        startLoad(createQueue("load", Map.of()));
        awaitProgress();
        int shard = shard(account);
        int leader = account.leaderOf("jobs");
        List<Message> taken = insist(
                        leader,
                        sqs -> sqs.receiveMessage(request ->
                                request.queueUrl(held).maxNumberOfMessages(3).visibilityTimeout(600)))
                .messages();
        assertThat(taken).hasSize(3);

        cluster.kill(leader);
        awaitProgress();
        delete((leader + 1) % 3, held, taken.get(0));

        starting = true;
        cluster.start(leader);
        starting = false;
        awaitProgress();
        delete(leader, held, taken.get(1));

        await(() -> beginsMove(account, 1 - shard));
        await(() -> shard(account) != shard);
        awaitProgress();
        delete((leader + 2) % 3, held, taken.get(2));

        sending = false;
        await(() -> producers.stream().allMatch(Future::isDone) && received.containsAll(confirmed));
        rethrow(producers);
    }

    private void connectToEachNode(Account account) {
        Eventually.answered(() -> account.admin("PUT", GROUP, "{}"));
        // An attempt that got 503 may have created its key, so each has another name.
        AtomicInteger attempts = new AtomicInteger();
        AwsBasicCredentials credentials = Eventually.answered(() -> account.newSigningKey(
                "sdk-" + attempts.incrementAndGet(), "jobs", "publish:*/*", "consume:*/*", "manage:*/*"));
        for (LocalNode node : account.cluster().nodes()) {
            clients.add(Account.sqs(credentials, URI.create(node.http()).getPort()));
        }
    }

    /** An election may lose the answer to a request that took effect. */
    private static boolean beginsMove(Account account, int shard) throws IOException {
        try {
            account.admin("POST", GROUP + "/move", JsonObject.of("shard", shard).encode());
        } catch (IOException e) {
            String answer = String.valueOf(e.getMessage());
            if (answer.contains(": 503 ")) {
                return false;
            } else if (!answer.contains("is being moved") && !answer.contains("is in shard " + shard + " already")) {
                throw e;
            }
        }
        return true;
    }

    /** Returns its URL when all nodes know it. The creation waits only a second for a slow node. */
    private String createQueue(String name, Map<String, String> attributes) {
        String url = insist(
                        0,
                        sqs -> sqs.createQueue(
                                request -> request.queueName(name).attributesWithStrings(attributes)))
                .queueUrl();
        for (int i = 0; i < clients.size(); i++) {
            int node = i;
            Eventually.holds("the queue at node " + node, () -> knows(node, name));
        }
        return url;
    }

    private boolean knows(int node, String queue) {
        try {
            insist(node, sqs -> sqs.getQueueUrl(request -> request.queueName(queue)));
            return true;
        } catch (SqsException e) {
            if (e instanceof QueueDoesNotExistException
                    || "InvalidClientTokenId".equals(e.awsErrorDetails().errorCode())) {
                return false;
            }
            throw e;
        }
    }

    /** Only a FIFO queue refuses a receipt that it does not know any more. */
    private String fillFifoQueue() throws InterruptedException {
        String url = createQueue("held.fifo", Map.of("FifoQueue", "true"));
        for (String id : List.of("a", "b", "c")) {
            insist(
                    0,
                    sqs -> sqs.sendMessage(request -> request.queueUrl(url)
                            .messageBody(id)
                            .messageGroupId(id)
                            .messageDeduplicationId(id)));
        }
        return url;
    }

    private void delete(int node, String url, Message message) throws InterruptedException {
        insist(node, sqs -> sqs.deleteMessage(request -> request.queueUrl(url).receiptHandle(message.receiptHandle())));
    }

    /** Asks one node until it serves. The SDK's own retries end before an election does. */
    private <T> T insist(int node, Function<SqsClient, T> request) {
        return Eventually.despite(
                failure -> failure instanceof SdkClientException
                        || failure instanceof SqsException refused && !isFinal(refused),
                () -> request.apply(clients.get(node)));
    }

    private static boolean isFinal(RuntimeException failure) {
        return failure instanceof SqsException refused
                && refused.statusCode() != 503
                && !refused.isThrottlingException();
    }

    private void startLoad(String url) {
        for (int i = 0; i < clients.size(); i++) {
            int node = i;

            producers.add(start(() -> produce(node, url)));
            consumers.add(start(() -> consume(node, url)));
        }
    }

    private Future<?> start(Runnable task) {
        CompletableFuture<Void> running = CompletableFuture.runAsync(task, threads);
        var unused = running.whenComplete((done, failure) -> steps.release());
        return running;
    }

    private void produce(int node, String url) {
        while (sending) {
            String body = "message " + numbers.incrementAndGet();
            call(node, sqs -> sqs.sendMessage(request -> request.queueUrl(url).messageBody(body)));
            confirmed.add(body);
            if (starting) {
                Sleep.ms(1_000, "a node that starts needs the CPU");
            }
        }
    }

    private void consume(int node, String url) {
        while (!threads.isShutdown()) {
            var answer = call(
                    node,
                    sqs -> sqs.receiveMessage(request -> request.queueUrl(url)
                            .maxNumberOfMessages(10)
                            .waitTimeSeconds(1)
                            .visibilityTimeout(5)));
            for (Message message : answer.messages()) {
                received.add(message.body());
                call(
                        node,
                        sqs -> sqs.deleteMessage(
                                request -> request.queueUrl(url).receiptHandle(message.receiptHandle())));
            }
        }
    }

    /** Tries the next node where one is gone, unavailable or busy, as a load balancer would. */
    private <T> T call(int first, Function<SqsClient, T> request) {
        for (int node = first; ; node++) {
            try {
                return request.apply(clients.get(node % clients.size()));
            } catch (SdkClientException | SqsException e) {
                if (threads.isShutdown() || isFinal(e)) {
                    throw e;
                }
            } finally {
                steps.release();
            }
        }
    }

    private void awaitProgress() throws Exception {
        int count = confirmed.size() + STEP_MESSAGES;
        await(() -> received.size() >= count);
    }

    /** Fails as soon as a producer or consumer does. */
    private void await(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            rethrow(producers);
            rethrow(consumers);
            steps.acquire();
            steps.drainPermits();
        }
    }

    private static void rethrow(List<Future<?>> tasks) throws Exception {
        for (Future<?> task : tasks) {
            if (task.isDone()) {
                task.get();
            }
        }
    }

    private static int shard(Account account) throws IOException {
        return account.admin("GET", GROUP, "").getInteger("shard");
    }
}
