package io.sluice.gatewaykafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gatewaykafka.wire.KafkaApi;
import java.util.List;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

final class KafkaLoginTest {
    private final KafkaRig rig = new KafkaRig();

    @Test
    void listsItsVersionsBeforeAndAfterTheLogin() {
        for (KafkaRig.Client client : List.of(rig.connect(), rig.logIn())) {
            for (int version : KafkaRig.versions(KafkaApi.API_VERSIONS)) {
                ApiVersionsResponseData answer =
                        client.ask(new ApiVersionsRequestData(), version, ApiVersionsResponseData.class);
                assertThat(answer.errorCode()).isZero();
                assertThat(answer.apiKeys().find(ApiKeys.SASL_HANDSHAKE.id).maxVersion())
                        .isOne();
            }
        }
    }
}
