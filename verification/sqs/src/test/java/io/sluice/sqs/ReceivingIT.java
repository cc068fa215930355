package io.sluice.sqs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.local.LocalCluster;
import io.sluice.testkit.SluiceExtension;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeName;
import software.amazon.awssdk.services.sqs.model.QueueAttributeName;
import software.amazon.awssdk.services.sqs.model.ReceiptHandleIsInvalidException;
import software.amazon.awssdk.services.sqs.model.SendMessageResponse;

/** The AWS SDK for Java. It checks the sums of every message itself. */
@Timeout(120)
@ExtendWith(SluiceExtension.class)
final class ReceivingIT {
    private static SqsAccess access;
    private static SqsClient sqs;

    @BeforeAll
    static void connect(LocalCluster cluster) throws Exception {
        access = SqsAccess.make(cluster, "receiving");
        sqs = access.client();
    }

    @AfterAll
    static void close() {
        sqs.close();
    }

    private static String queue(String name) {
        return sqs.createQueue(request -> request.queueName(name)).queueUrl();
    }

    private static List<Message> receive(String url, int most) {
        return sqs.receiveMessage(request -> request.queueUrl(url)
                        .maxNumberOfMessages(most)
                        .waitTimeSeconds(20)
                        .messageSystemAttributeNames(MessageSystemAttributeName.ALL)
                        .messageAttributeNames("All"))
                .messages();
    }

    private static void delete(String url, Message message) {
        sqs.deleteMessage(request -> request.queueUrl(url).receiptHandle(message.receiptHandle()));
    }

    @Test
    void sendsReceivesAndDeletes() {
        String url = queue("sends");
        MessageAttributeValue size = MessageAttributeValue.builder()
                .dataType("Number")
                .stringValue("7")
                .build();
        MessageAttributeValue raw = MessageAttributeValue.builder()
                .dataType("Binary")
                .binaryValue(SdkBytes.fromByteArray(new byte[] {0, -1}))
                .build();
        SendMessageResponse sent = sqs.sendMessage(request -> request.queueUrl(url)
                .messageBody("hällo <&> \"\r\n🌍")
                .messageAttributes(Map.of("size", size, "raw", raw)));
        Message message = receive(url, 1).get(0);
        assertThat(message.body()).isEqualTo("hällo <&> \"\r\n🌍");
        assertThat(message.messageId()).isEqualTo(sent.messageId());
        assertThat(message.messageAttributes()).isEqualTo(Map.of("size", size, "raw", raw));
        assertThat(message.attributes())
                .containsEntry(MessageSystemAttributeName.APPROXIMATE_RECEIVE_COUNT, "1")
                .containsEntry(MessageSystemAttributeName.SENDER_ID, access.accessKeyId());
        delete(url, message);
        assertThat(count(url, QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES_NOT_VISIBLE))
                .isZero();
    }

    private static int count(String url, QueueAttributeName name) {
        return Integer.parseInt(
                sqs.getQueueAttributes(request -> request.queueUrl(url).attributeNames(name))
                        .attributes()
                        .get(name));
    }

    @Test
    void messageThatIsGivenBackComesAgainUnderItsId() {
        String url = queue("again");
        sqs.sendMessage(request -> request.queueUrl(url).messageBody("again"));
        Message first = receive(url, 10).get(0);
        sqs.changeMessageVisibility(request ->
                request.queueUrl(url).receiptHandle(first.receiptHandle()).visibilityTimeout(0));
        Message second = receive(url, 10).get(0);
        assertThat(second.messageId()).isEqualTo(first.messageId());
        assertThat(second.receiptHandle()).isNotEqualTo(first.receiptHandle());
        assertThat(second.attributes()).containsEntry(MessageSystemAttributeName.APPROXIMATE_RECEIVE_COUNT, "2");
        delete(url, second);
    }

    private static List<Message> receiveVisible(String url) {
        return sqs.receiveMessage(request -> request.queueUrl(url).visibilityTimeout(0))
                .messages();
    }

    @Test
    void messageReceivedWithoutATimeoutStaysVisibleUntilItIsDeleted() {
        String url = queue("visible");
        sqs.sendMessage(request -> request.queueUrl(url).messageBody("seen"));
        Message first = receiveVisible(url).get(0);
        assertThat(count(url, QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES))
                .isEqualTo(1);
        assertThat(receiveVisible(url)).extracting(Message::body).containsExactly("seen");
        sqs.changeMessageVisibility(request ->
                request.queueUrl(url).receiptHandle(first.receiptHandle()).visibilityTimeout(60));
        assertThat(receiveVisible(url)).isEmpty();
        delete(url, first);
        assertThat(count(url, QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES_DELAYED))
                .isZero();
    }

    @Test
    void longPollGetsWhatIsSentMeanwhile() throws Exception {
        String url = queue("poll");
        Thread sender = new Thread(() -> sqs.sendMessage(
                request -> request.queueUrl(url).messageBody("late").delaySeconds(1)));
        sender.start();
        assertThat(receive(url, 1)).extracting(Message::body).containsExactly("late");
        sender.join();
    }

    @Test
    void emptyQueueAnswersAtOnceWithoutMessages() {
        String url = queue("empty");
        assertThat(sqs.receiveMessage(request -> request.queueUrl(url)).hasMessages())
                .isFalse();
    }

    @Test
    void inventedReceiptsAreRefused() {
        String url = queue("invented");
        assertThatThrownBy(
                        () -> sqs.deleteMessage(request -> request.queueUrl(url).receiptHandle("invented")))
                .isInstanceOf(ReceiptHandleIsInvalidException.class);
    }

    @Test
    void aHandleWorksOnlyAtItsOwnQueue() {
        String url = queue("shop--orders");
        String other = queue("other--");
        assertThat(url).endsWith("/shop--orders");
        sqs.sendMessage(request -> request.queueUrl(url).messageBody("m"));
        Message message = receive(url, 1).get(0);
        assertThatThrownBy(() -> delete(other, message)).isInstanceOf(ReceiptHandleIsInvalidException.class);
        assertThat(count(url, QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES_NOT_VISIBLE))
                .isOne();
    }

    @Test
    void changedDelayReachesWaitingMessagesOfFifoQueuesOnly() {
        String standard = queue("delayed");
        String fifo = sqs.createQueue(request -> request.queueName("delayed.fifo")
                        .attributesWithStrings(Map.of("FifoQueue", "true", "ContentBasedDeduplication", "true")))
                .queueUrl();
        for (String url : List.of(standard, fifo)) {
            for (String seconds : List.of("900", "0")) {
                sqs.setQueueAttributes(
                        request -> request.queueUrl(url).attributesWithStrings(Map.of("DelaySeconds", seconds)));
                sqs.sendMessage(
                        request -> request.queueUrl(url).messageBody(seconds).messageGroupId("g"));
            }
        }

        assertThat(receive(standard, 10)).extracting(Message::body).containsExactly("0");
        assertThat(receive(fifo, 1)).extracting(Message::body).containsExactly("900");
    }
}
