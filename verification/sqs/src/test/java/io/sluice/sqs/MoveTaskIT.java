package io.sluice.sqs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.local.LocalCluster;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testsupport.Eventually;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.ListMessageMoveTasksResultEntry;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeName;
import software.amazon.awssdk.services.sqs.model.QueueAttributeName;
import software.amazon.awssdk.services.sqs.model.ResourceNotFoundException;

/** Dead letters that go back. */
@Timeout(120)
@ExtendWith(SluiceExtension.class)
final class MoveTaskIT {
    private static SqsClient sqs;

    @BeforeAll
    static void connect(LocalCluster cluster) throws Exception {
        sqs = SqsAccess.make(cluster, "moves").client();
    }

    @AfterAll
    static void close() {
        sqs.close();
    }

    private static String create(String name, Map<QueueAttributeName, String> attributes) {
        return sqs.createQueue(request -> request.queueName(name).attributes(attributes))
                .queueUrl();
    }

    private static String arn(String url) {
        return sqs.getQueueAttributes(request -> request.queueUrl(url).attributeNames(QueueAttributeName.QUEUE_ARN))
                .attributes()
                .get(QueueAttributeName.QUEUE_ARN);
    }

    private static String source(String name, String letters) {
        String policy = "{\"deadLetterTargetArn\":\"" + arn(letters) + "\",\"maxReceiveCount\":1}";
        return create(name, Map.of(QueueAttributeName.REDRIVE_POLICY, policy));
    }

    private static Message receive(String url) {
        return sqs.receiveMessage(request -> request.queueUrl(url).waitTimeSeconds(20))
                .messages()
                .get(0);
    }

    private static void fail(String url, int messages) {
        for (int i = 0; i < messages; i++) {
            int number = i;
            sqs.sendMessage(request -> request.queueUrl(url).messageBody("m" + number));
            Message message = receive(url);
            sqs.changeMessageVisibility(request ->
                    request.queueUrl(url).receiptHandle(message.receiptHandle()).visibilityTimeout(0));
        }
        // A message moves at the receive after its last try.
        assertThat(sqs.receiveMessage(request -> request.queueUrl(url)).messages())
                .isEmpty();
    }

    private static ListMessageMoveTasksResultEntry task(String arn) {
        return sqs.listMessageMoveTasks(request -> request.sourceArn(arn))
                .results()
                .get(0);
    }

    @Test
    void deadLettersGoBackToWhereTheyCameFrom() {
        String letters = create("letters", Map.of());
        String queue = source("work", letters);
        fail(queue, 1);
        String arn = arn(letters);
        assertThat(sqs.receiveMessage(request -> request.queueUrl(letters)
                                .visibilityTimeout(0)
                                .messageSystemAttributeNames(MessageSystemAttributeName.ALL))
                        .messages()
                        .get(0)
                        .attributes())
                .containsEntry(MessageSystemAttributeName.DEAD_LETTER_QUEUE_SOURCE_ARN, arn(queue));
        assertThat(sqs.startMessageMoveTask(request -> request.sourceArn(arn)).taskHandle())
                .isNotBlank();
        assertThat(receive(queue).body()).isEqualTo("m0");
        assertThat(task(arn).approximateNumberOfMessagesMoved()).isEqualTo(1);
        assertThat(task(arn).startedTimestamp()).isPositive();
    }

    @Test
    void slowTaskCanBeCancelled() {
        String letters = create("slow-letters", Map.of());
        // At one message a second, the task must outlast a stall.
        fail(source("slow-work", letters), 20);
        String other = create("other", Map.of());
        String arn = arn(letters);
        String handle = sqs.startMessageMoveTask(request ->
                        request.sourceArn(arn).destinationArn(arn(other)).maxNumberOfMessagesPerSecond(1))
                .taskHandle();
        assertThat(receive(other).body()).isEqualTo("m0");
        assertThat(task(arn).status()).isEqualTo("RUNNING");
        assertThat(task(arn).taskHandle()).isEqualTo(handle);
        assertThatThrownBy(() -> sqs.startMessageMoveTask(request -> request.sourceArn(arn)))
                .hasMessageContaining("There is already a task running.");
        assertThat(sqs.cancelMessageMoveTask(request -> request.taskHandle(handle))
                        .approximateNumberOfMessagesMoved())
                .isBetween(1L, 19L);
        assertThat(task(arn).status()).isEqualTo("CANCELLED");
    }

    @Test
    void taskNamesItsDeletedDestination() throws InterruptedException {
        String letters = create("lost-letters", Map.of());
        fail(source("lost-work", letters), 20);
        String target = create("lost", Map.of());
        String from = arn(letters);
        String to = arn(target);
        sqs.startMessageMoveTask(
                request -> request.sourceArn(from).destinationArn(to).maxNumberOfMessagesPerSecond(1));
        sqs.deleteQueue(request -> request.queueUrl(target));
        Eventually.passes(() -> assertThat(task(from).status()).isNotEqualTo("RUNNING"));
        assertThat(task(from).destinationArn()).isEqualTo(to);
        assertThat(task(from).failureReason()).isEqualTo("AWS.SimpleQueueService.NonExistentQueue");
    }

    @Test
    void refusesWhatAmazonRefuses() {
        String plain = create("plain", Map.of());
        String arn = arn(plain);
        assertThatThrownBy(() -> sqs.startMessageMoveTask(request -> request.sourceArn(arn)))
                .hasMessageContaining("Source queue must be configured as a Dead Letter Queue.");
        assertThatThrownBy(() -> sqs.startMessageMoveTask(request -> request.sourceArn(arn + "-none")))
                .isInstanceOf(ResourceNotFoundException.class);
        assertThatThrownBy(() -> sqs.cancelMessageMoveTask(request -> request.taskHandle("foobared")))
                .hasMessageContaining("Value for parameter TaskHandle is invalid.");
    }
}
