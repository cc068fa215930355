package io.sluice.gatewaysqs.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.QueueAddress;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class QueueNamesTest {
    private static final QueueAddress MAILS = new QueueAddress("jobs", "mails");

    private final QueueNames names = new QueueNames("123456789012", "jobs", Set.of("jobs", "billing"));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://127.0.0.1:7611/123456789012/mails",
                "http://127.0.0.1:7611/123456789012/mails/",
                "https://elsewhere/queue/eu-west-1/123456789012/mails",
                "/123456789012/mails",
                "mails",
                "https://sqs.eu-west-1.amazonaws.com/998877665544/mails",
                "https://queue.amazonaws.com/998877665544/mails",
                "http://localhost:4566/000000000000/mails",
            })
    void urlsThatApplicationsHaveMeanTheQueueOfThatName(String url) {
        assertThat(names.ofUrl(url)).isEqualTo(MAILS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://127.0.0.1:7611/998877665544/mails",
                "http://mails",
                "http://127.0.0.1:7611/",
                "https://amazonaws.com.example/998877665544/mails",
                "",
            })
    void urlsOfOthersMeanNone(String url) {
        assertThat(names.ofUrl(url)).isNull();
    }

    @Test
    @Timeout(10)
    void overlongNamesAreNotSearched() {
        assertThat(names.ofName("-".repeat(1 << 20))).isNull();
        QueueAddress longest = new QueueAddress("g".repeat(64), "q".repeat(80));
        QueueNames other = new QueueNames("123456789012", "jobs", Set.of(longest.group()));
        assertThat(other.ofName(other.name(longest))).isEqualTo(longest);
    }

    @Test
    void queuesOfOtherGroupsHaveTheirGroupInTheName() {
        QueueAddress invoices = new QueueAddress("billing", "invoices");
        assertThat(names.name(invoices)).isEqualTo("billing--invoices");
        assertThat(names.ofArn(names.arn("eu-west-1", invoices))).isEqualTo(invoices);
        assertThat(names.ofName("none--invoices")).isEqualTo(new QueueAddress("jobs", "none--invoices"));
    }
}
