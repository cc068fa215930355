package io.sluice.app.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.SluiceConfig.TracingSettings;
import io.sluice.gateway.spi.SpanSink;
import io.sluice.tenantmanager.spi.TraceStep;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

class OtlpSpansTest {
    /** Surefire breaks for good if its first output is of a thread without a class loader, as the exporter's are. */
    @BeforeAll
    static void logFirst() {
        LoggerFactory.getLogger(OtlpSpansTest.class).warn("warnings about a collector are expected here");
    }

    /** A sender that waited for each batch would need 400 s. */
    @Test
    @Timeout(60)
    void takesSpansAndClosesWhileTheCollectorNeverAnswers() throws IOException {
        TraceStep step = new TraceStep(TraceStep.Kind.PUBLISHED, "shop/orders", 0, "tcp", "app", "");
        var span = new SpanSink.MessageSpan("1".repeat(32), "2".repeat(16), "publish", 1, 2, "acme", step);
        try (ServerSocket collector = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            collector.setSoTimeout(50_000);
            String url = "http://127.0.0.1:" + collector.getLocalPort() + "/own";
            OtlpSpans spans = new OtlpSpans(new TracingSettings(url, "", 1, 1, 0), "test", "n1");
            spans.add(span);
            try (Socket stalled = collector.accept();
                    spans) {
                assertThat(stalled.getInputStream().readNBytes(10)).asString().isEqualTo("POST /own ");
                for (int i = 0; i < 20_000; i++) {
                    spans.add(span);
                }
            }
        }
    }
}
