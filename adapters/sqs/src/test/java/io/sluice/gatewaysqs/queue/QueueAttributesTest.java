package io.sluice.gatewaysqs.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gatewaysqs.wire.Checked;
import io.sluice.gatewaysqs.wire.Fault.Code;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOptions;
import io.sluice.tenantmanager.api.QueueAdmin.Settings;
import io.sluice.tenantmanager.api.QueueView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class QueueAttributesTest {
    private static final QueueAddress MAILS = new QueueAddress("jobs", "mails");
    private static final QueueAddress ORDERS = new QueueAddress("jobs", "orders.fifo");

    private final QueueAttributes attributes =
            new QueueAttributes(new QueueNames("123456789012", "jobs", Set.of("jobs")), "eu-west-1", queue -> null);

    /** The queue that results from settings. */
    private static QueueView made(Checked<Settings> settings) {
        assertThat(settings.fault()).isNull();
        Map<String, String> labels = new HashMap<>();
        settings.get().labels().forEach((name, value) -> labels.put(name, Objects.requireNonNullElse(value, "")));
        return new QueueView(1, QueueOptions.DEFAULT.with(settings.get().options()), labels);
    }

    @Test
    void fifoQueueHasTheDefaultsOfAmazon() {
        QueueView queue = made(attributes.forNew(ORDERS, Map.of("FifoQueue", "True")));
        assertThat(attributes.read(ORDERS, queue))
                .containsEntry("FifoQueue", "true")
                .containsEntry("ContentBasedDeduplication", "false")
                .containsEntry("DeduplicationScope", "queue")
                .containsEntry("FifoThroughputLimit", "perQueue");
        assertThat(attributes.compare(ORDERS, queue, Map.of("FifoQueue", "true", "ContentBasedDeduplication", "False")))
                .isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "mails, FifoQueue, true, INVALID_PARAMETER_VALUE, must end with .fifo",
        "mails, FifoQueue, false, INVALID_ATTRIBUTE_NAME, Unknown Attribute FifoQueue.",
        "mails, ContentBasedDeduplication, false, INVALID_ATTRIBUTE_NAME, Unknown Attribute ContentBasedDeduplication.",
        "mails, DeduplicationScope, queue, INVALID_ATTRIBUTE_NAME, You can specify the DeduplicationScope only when",
        "mails, FifoThroughputLimit, perQueue, INVALID_ATTRIBUTE_NAME, only when FifoQueue is set to true.",
        "mails, Colour, red, INVALID_ATTRIBUTE_NAME, Unknown Attribute Colour.",
        "mails, DelaySeconds, 901, INVALID_ATTRIBUTE_VALUE, Invalid value for the parameter DelaySeconds.",
        "mails, MaximumMessageSize, 1023, INVALID_ATTRIBUTE_VALUE, MaximumMessageSize",
        "orders.fifo, DelaySeconds, 1, INVALID_PARAMETER_VALUE, needs the attribute FifoQueue",
    })
    void refusesWhatAmazonRefuses(String queue, String name, String value, Code code, String message) {
        assertThat(attributes
                        .forNew(new QueueAddress("jobs", queue), Map.of(name, value))
                        .fault())
                .satisfies(fault -> {
                    assertThat(fault.code()).isEqualTo(code);
                    assertThat(fault.message()).contains(message);
                });
    }

    @Test
    void typeOfAQueueCannotBeChanged() {
        assertThat(attributes.change(ORDERS, Map.of("FifoQueue", "true")).fault())
                .isNull();
        assertThat(Objects.requireNonNull(attributes
                                .change(ORDERS, Map.of("FifoQueue", "false"))
                                .fault())
                        .message())
                .isEqualTo("Invalid value for the parameter FifoQueue. Reason: Modifying queue type is not supported.");
    }

    @Test
    void reusePeriodIsShownWithAMasterKeyOnly() {
        Map<String, String> period = Map.of("KmsDataKeyReusePeriodSeconds", "600");
        assertThat(attributes.read(MAILS, made(attributes.forNew(MAILS, period))))
                .doesNotContainKey("KmsDataKeyReusePeriodSeconds")
                .containsEntry("SqsManagedSseEnabled", "true");
        assertThat(attributes.read(MAILS, made(attributes.forNew(MAILS, Map.of("KmsMasterKeyId", "key")))))
                .containsEntry("KmsDataKeyReusePeriodSeconds", "300")
                .containsEntry("SqsManagedSseEnabled", "false");
    }

    private Map<String, String> shown(boolean encrypted, String userAgent, Map<String, String> set) {
        QueueView queue = made(attributes.forNew(MAILS, set));
        Map<String, String> shown = attributes.read(MAILS, queue);
        new ShownEncryption(encrypted, userAgent).correct(shown, queue);
        assertThat(attributes.compare(MAILS, queue, set)).isNull();
        assertThat(attributes.compare(MAILS, queue, shown)).isNull();
        return shown;
    }

    @Test
    void aQueueShowsEncryptionOnlyIfItHasIt() {
        Map<String, String> managed = Map.of("SqsManagedSseEnabled", "true");
        Map<String, String> kms = Map.of("KmsMasterKeyId", "key");
        for (Map<String, String> set : List.of(Map.<String, String>of(), managed, kms)) {
            assertThat(shown(false, "Boto3/1.34", set))
                    .containsEntry("SqsManagedSseEnabled", "false")
                    .doesNotContainKeys("KmsMasterKeyId", "KmsDataKeyReusePeriodSeconds");
        }
        assertThat(shown(true, "Boto3/1.34", Map.of())).containsAllEntriesOf(managed);
        assertThat(shown(true, "Boto3/1.34", kms)).containsAllEntriesOf(kms);
    }

    @Test
    void terraformReadsBackWhatItHasSet() {
        String terraform = "APN/1.0 HashiCorp/1.0 Terraform/1.9.0 terraform-provider-aws/5.60.0";
        for (Map<String, String> set : List.of(Map.of("SqsManagedSseEnabled", "true"), Map.of("KmsMasterKeyId", "k"))) {
            assertThat(shown(false, terraform, set)).containsAllEntriesOf(set);
        }
        assertThat(shown(false, terraform, Map.of())).containsEntry("SqsManagedSseEnabled", "false");
    }

    @Test
    void theSameAttributesTwiceAreNoDifference() {
        QueueView dead = made(attributes.forNew(MAILS, Map.of()));
        QueueAttributes withDead = new QueueAttributes(attributes.names(), "eu-west-1", queue -> dead);
        String policy = "{\"deadLetterTargetArn\":\"arn:aws:sqs:us-east-1:000000000000:dead\",\"maxReceiveCount\":5}";
        Map<String, String> wanted = Map.of("RedrivePolicy", policy, "KmsDataKeyReusePeriodSeconds", "600");
        QueueView queue = made(withDead.forNew(MAILS, wanted));
        assertThat(withDead.compare(MAILS, queue, wanted)).isNull();
        assertThat(withDead.compare(MAILS, queue, Map.of("RedrivePolicy", policy.replace(":5", ":6"))))
                .isNotNull();
    }

    @Test
    void aRedriveAllowPolicyThatNoQueueCanStoreIsNotParsed() {
        assertThat(RedriveAllowPolicy.lacksPermission("{}")).isTrue();
        assertThat(RedriveAllowPolicy.lacksPermission("{}" + " ".repeat(40_000)))
                .isFalse();
    }
}
