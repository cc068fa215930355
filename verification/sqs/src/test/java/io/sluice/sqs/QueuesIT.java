package io.sluice.sqs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.local.LocalCluster;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testsupport.Sleep;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.ListQueuesResponse;
import software.amazon.awssdk.services.sqs.model.QueueAttributeName;
import software.amazon.awssdk.services.sqs.model.QueueDoesNotExistException;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.SqsException;

/** Queues that clients make and change themselves. */
@Timeout(120)
@ExtendWith(SluiceExtension.class)
final class QueuesIT {
    private static LocalCluster cluster;
    private static SqsAccess access;
    private static SqsClient sqs;

    @BeforeAll
    static void connect(LocalCluster node) throws Exception {
        cluster = node;
        access = SqsAccess.make(node, "queues");
        sqs = access.client();
    }

    @AfterAll
    static void close() {
        sqs.close();
    }

    private static String create(String name, Map<QueueAttributeName, String> attributes) {
        return sqs.createQueue(request -> request.queueName(name).attributes(attributes))
                .queueUrl();
    }

    private static Map<QueueAttributeName, String> attributes(String url) {
        return sqs.getQueueAttributes(request -> request.queueUrl(url).attributeNames(QueueAttributeName.ALL))
                .attributes();
    }

    @Test
    void newQueueHasTheDefaultsOfAmazon() {
        assertThat(attributes(create("Defaults", Map.of())))
                .containsEntry(QueueAttributeName.VISIBILITY_TIMEOUT, "30")
                .containsEntry(QueueAttributeName.MESSAGE_RETENTION_PERIOD, "345600")
                .containsEntry(QueueAttributeName.MAXIMUM_MESSAGE_SIZE, "1048576")
                .containsEntry(QueueAttributeName.DELAY_SECONDS, "0")
                .containsEntry(QueueAttributeName.SQS_MANAGED_SSE_ENABLED, "false")
                .containsEntry(QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES, "0")
                .doesNotContainKeys(QueueAttributeName.REDRIVE_POLICY, QueueAttributeName.POLICY)
                .hasEntrySatisfying(
                        QueueAttributeName.QUEUE_ARN,
                        arn -> assertThat(arn).matches("arn:aws:sqs:eu-west-1:[1-9]\\d{11}:Defaults"));
    }

    @Test
    void attributesCanBeChangedAndASecondCreationComparesOnlyWhatItNames() {
        String url = create("changed", Map.of(QueueAttributeName.DELAY_SECONDS, "5"));
        sqs.setQueueAttributes(request -> request.queueUrl(url)
                .attributes(Map.of(
                        QueueAttributeName.VISIBILITY_TIMEOUT,
                        "60",
                        QueueAttributeName.MESSAGE_RETENTION_PERIOD,
                        "60")));
        assertThat(attributes(url))
                .containsEntry(QueueAttributeName.DELAY_SECONDS, "5")
                .containsEntry(QueueAttributeName.VISIBILITY_TIMEOUT, "60")
                .containsEntry(QueueAttributeName.MESSAGE_RETENTION_PERIOD, "60");
        assertThat(create("changed", Map.of(QueueAttributeName.VISIBILITY_TIMEOUT, "60")))
                .isEqualTo(url);
    }

    @Test
    void deadLettersNeedAQueueThatExists() {
        String letters = create("letters", Map.of());
        String arn = attributes(letters).get(QueueAttributeName.QUEUE_ARN);
        String policy = "{\"deadLetterTargetArn\":\"" + arn + "\",\"maxReceiveCount\":\"3\"}";
        String source = create("source", Map.of(QueueAttributeName.REDRIVE_POLICY, policy));
        assertThat(attributes(source).get(QueueAttributeName.REDRIVE_POLICY))
                .isEqualTo("{\"deadLetterTargetArn\":\"" + arn + "\",\"maxReceiveCount\":3}");
        assertThat(create("source", Map.of(QueueAttributeName.REDRIVE_POLICY, policy)))
                .isEqualTo(source);
        assertThat(sqs.listDeadLetterSourceQueues(request -> request.queueUrl(letters))
                        .queueUrls())
                .containsExactly(source);
        assertThatThrownBy(() ->
                        create("lost", Map.of(QueueAttributeName.REDRIVE_POLICY, policy.replace("letters", "none"))))
                .hasMessageContaining("Dead letter target does not exist");
    }

    /** Whoever deletes all queues does not know their order. */
    @Test
    void queueThatLosesItsDeadLetterQueueKeepsItsMessages() {
        String letters = create("doomed", Map.of());
        String arn = attributes(letters).get(QueueAttributeName.QUEUE_ARN);
        String policy = "{\"deadLetterTargetArn\":\"" + arn + "\",\"maxReceiveCount\":1}";
        String source = create("bereft", Map.of(QueueAttributeName.REDRIVE_POLICY, policy));
        sqs.deleteQueue(request -> request.queueUrl(letters));
        assertThat(attributes(source)).doesNotContainKey(QueueAttributeName.REDRIVE_POLICY);
    }

    @Test
    void allInstancesOfAnApplicationMakeItsQueueAtOnce() throws Exception {
        ExecutorService instances = Executors.newFixedThreadPool(16);
        try {
            List<Future<String>> urls = instances.invokeAll(Collections.nCopies(
                    32, () -> create("at-once", Map.of(QueueAttributeName.VISIBILITY_TIMEOUT, "60"))));
            for (Future<String> url : urls) {
                assertThat(url.get()).endsWith("/at-once");
            }
        } finally {
            instances.shutdown();
        }
    }

    @Test
    void tagsComeAndGo() {
        String url = sqs.createQueue(request -> request.queueName("tagged").tags(Map.of("team", "mail")))
                .queueUrl();
        sqs.tagQueue(request -> request.queueUrl(url).tags(Map.of("stage", "test", "cost", "")));
        assertThat(sqs.listQueueTags(request -> request.queueUrl(url)).tags())
                .isEqualTo(Map.of("team", "mail", "stage", "test", "cost", ""));
        sqs.untagQueue(request -> request.queueUrl(url).tagKeys("team", "cost"));
        assertThat(sqs.listQueueTags(request -> request.queueUrl(url)).tags()).isEqualTo(Map.of("stage", "test"));
    }

    @Test
    void onlyARealChangeSetsTheTimeOfTheLastChange() {
        Map<QueueAttributeName, String> same = Map.of(QueueAttributeName.VISIBILITY_TIMEOUT, "7");
        String url = create("repeated", Map.of());
        sqs.setQueueAttributes(request -> request.queueUrl(url).attributes(same));
        sqs.tagQueue(request -> request.queueUrl(url).tags(Map.of("team", "mail")));
        String changed = attributes(url).get(QueueAttributeName.LAST_MODIFIED_TIMESTAMP);
        Sleep.ms(1_100, "the time is in whole seconds");

        sqs.setQueueAttributes(request -> request.queueUrl(url).attributes(same));
        sqs.tagQueue(request -> request.queueUrl(url).tags(Map.of("team", "mail")));
        sqs.untagQueue(request -> request.queueUrl(url).tagKeys("absent"));
        assertThat(attributes(url)).containsEntry(QueueAttributeName.LAST_MODIFIED_TIMESTAMP, changed);

        sqs.untagQueue(request -> request.queueUrl(url).tagKeys("team"));
        assertThat(attributes(url).get(QueueAttributeName.LAST_MODIFIED_TIMESTAMP))
                .isNotEqualTo(changed);
    }

    @Test
    void permissionsAreKeptAsAPolicy() {
        String url = create("shared", Map.of());
        sqs.addPermission(request -> request.queueUrl(url)
                .label("friends")
                .awsAccountIds("123456789012")
                .actions("SendMessage"));
        assertThat(attributes(url).get(QueueAttributeName.POLICY)).contains("friends", "SQS:SendMessage");
        sqs.removePermission(request -> request.queueUrl(url).label("friends"));
        assertThat(attributes(url)).doesNotContainKey(QueueAttributeName.POLICY);
    }

    @Test
    void settingsWithoutEffectAreReported() throws Exception {
        try (SqsClient client = SqsAccess.make(cluster, "ignored").client()) {
            String url = client.createQueue(request ->
                            request.queueName("plain").attributes(Map.of(QueueAttributeName.DELAY_SECONDS, "0")))
                    .queueUrl();
            SendMessageBatchRequestEntry entry = SendMessageBatchRequestEntry.builder()
                    .id("1")
                    .messageBody("a")
                    .build();
            client.sendMessageBatch(request -> request.queueUrl(url).entries(entry));
            client.receiveMessage(request -> request.queueUrl(url).waitTimeSeconds(1));
            client.receiveMessage(request -> request.queueUrl(url).receiveRequestAttemptId("a"));
            Map<QueueAttributeName, String> refused =
                    Map.of(QueueAttributeName.KMS_MASTER_KEY_ID, "k", QueueAttributeName.DELAY_SECONDS, "901");
            assertThatThrownBy(() -> client.setQueueAttributes(
                            request -> request.queueUrl(url).attributes(refused)))
                    .isInstanceOf(SqsException.class);
            assertThat(events("ignored")).doesNotContain("setting-ignored");

            Map<QueueAttributeName, String> ignored = Map.of(
                    QueueAttributeName.SQS_MANAGED_SSE_ENABLED, "true",
                    QueueAttributeName.KMS_MASTER_KEY_ID, "k",
                    QueueAttributeName.POLICY, "{\"Statement\":[{\"Effect\":\"Deny\"}]}",
                    QueueAttributeName.REDRIVE_ALLOW_POLICY, "{\"redrivePermission\":\"deny\"}");
            client.createQueue(request -> request.queueName("cards").attributes(ignored));
            String redrive = "{\"deadLetterTargetArn\":\"arn:aws:sqs:us-east-1:000000000000:cards\","
                    + "\"maxReceiveCount\":3,\"backoff\":5}";
            client.setQueueAttributes(
                    request -> request.queueUrl(url).attributes(Map.of(QueueAttributeName.REDRIVE_POLICY, redrive)));
            client.addPermission(request -> request.queueUrl(url)
                    .label("a")
                    .awsAccountIds("123456789012")
                    .actions("SendMessage"));
            String fifo = client.createQueue(request ->
                            request.queueName("a.fifo").attributes(Map.of(QueueAttributeName.FIFO_QUEUE, "true")))
                    .queueUrl();
            client.receiveMessage(request -> request.queueUrl(fifo).receiveRequestAttemptId("a"));
        }
        assertThat(events("ignored"))
                .contains("'SqsManagedSseEnabled without encryption at rest'", "'KmsMasterKeyId'", "'Policy'")
                .contains("'RedriveAllowPolicy without", "'AddPermission'", "'ReceiveRequestAttemptId on a FIFO queue'")
                .contains("RedrivePolicy 'backoff'", "jobs/cards", "jobs/plain");
    }

    private static String events(String tenant) throws IOException {
        return cluster.node(0).admin("GET", "/v1/tenants/" + tenant + "/events", "");
    }

    @Test
    void listsPageByPageAndNamesOtherGroups() {
        for (String name : List.of("list-a", "list-b", "other--list-c", "list-d")) {
            create(name, Map.of());
        }
        ListQueuesResponse first =
                sqs.listQueues(request -> request.queueNamePrefix("list-").maxResults(2));
        assertThat(first.queueUrls()).extracting(QueuesIT::name).containsExactly("list-a", "list-b");
        ListQueuesResponse second = sqs.listQueues(
                request -> request.queueNamePrefix("list-").maxResults(2).nextToken(first.nextToken()));
        assertThat(second.queueUrls()).extracting(QueuesIT::name).containsExactly("list-d");
        assertThat(second.nextToken()).isNull();
        assertThat(sqs.listQueues(request -> request.queueNamePrefix("other")).queueUrls())
                .extracting(QueuesIT::name)
                .containsExactly("other--list-c");
    }

    private static String name(String url) {
        return url.substring(url.lastIndexOf('/') + 1);
    }

    @Test
    void deletedQueueIsGoneAndItsNameFree() {
        String url = create("short-lived", Map.of());
        sqs.sendMessage(request -> request.queueUrl(url).messageBody("lost"));
        sqs.purgeQueue(request -> request.queueUrl(url));
        assertThat(attributes(url)).containsEntry(QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES, "0");
        sqs.deleteQueue(request -> request.queueUrl(url));
        assertThatThrownBy(() -> attributes(url)).isInstanceOf(QueueDoesNotExistException.class);
        assertThat(create("short-lived", Map.of())).isEqualTo(url);
    }

    @Test
    void keyMayDoWhatItsPermissionsSay() throws Exception {
        String url = create("guarded", Map.of());
        try (SqsClient reader =
                SqsAccess.make(cluster, "queues", "consume:jobs/*").client()) {
            assertThat(reader.getQueueUrl(request -> request.queueName("guarded"))
                            .queueUrl())
                    .isEqualTo(url);
            for (Runnable forbidden : List.<Runnable>of(
                    () -> reader.sendMessage(request -> request.queueUrl(url).messageBody("no")),
                    () -> reader.createQueue(request -> request.queueName("mine")),
                    () -> reader.deleteQueue(request -> request.queueUrl(url)))) {
                assertThatThrownBy(forbidden::run).isInstanceOfSatisfying(SqsException.class, refused -> {
                    assertThat(refused.statusCode()).isEqualTo(403);
                    assertThat(refused.awsErrorDetails().errorCode()).isEqualTo("AccessDenied");
                });
            }
        }
    }
}
