package io.sluice.tenantmanager.rest.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.queuegroups.api.InspectedMessage;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class MessageViewTest {
    @Test
    void textThatIsCutInsideACharacterStaysText() {
        ByteBuffer whole = MessageWriter.toBuffer(Message.of("€€€"));
        ByteBuffer cut = whole.slice(0, whole.limit() - 1);

        JsonObject view = MessageView.of(new InspectedMessage(1, 0, 0, 1_000, 0, whole.limit(), null, cut), true);

        assertThat(view.getString("body")).isEqualTo("€€");
        assertThat(view.getBoolean("cut")).isTrue();
    }
}
