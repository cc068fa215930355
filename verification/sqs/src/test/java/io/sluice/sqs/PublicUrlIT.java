package io.sluice.sqs;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.LocalCluster;
import io.sluice.testkit.SluiceExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import software.amazon.awssdk.services.sqs.SqsClient;

final class PublicUrlIT {
    @RegisterExtension
    static final SluiceExtension NODE = SluiceExtension.nodes(1, "--sqs-public-url", "https://sqs.invalid/");

    @Test
    void queueUrlsBeginWithThePublicUrlAndAreUnderstood(LocalCluster cluster) throws Exception {
        try (SqsClient sqs = SqsAccess.make(cluster, "shop").client()) {
            String url = sqs.createQueue(request -> request.queueName("mails")).queueUrl();

            assertThat(url).matches("https://sqs.invalid/[0-9]+/mails");
            assertThat(sqs.listQueues().queueUrls()).containsExactly(url);
            sqs.sendMessage(request -> request.queueUrl(url).messageBody("hello"));
        }
    }
}
