package io.sluice.queuegroups.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.Golden;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.UsagePage;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class UsageWireTest {
    @Test
    void aQueryAndItsPageKeepTheirBytes() {
        UsagePage.Query query = new UsagePage.Query(1, true, 2, 3, 4, 5);
        UsagePage.Row row = new UsagePage.Row(2, 3, 4, "a/g/q", new UsagePage.Counts(5, 6, 7, 8, 9), 10);
        roundTrip(new AskWire(), new ShardAsk.Asking(ShardQuestion.USAGE, query));
        roundTrip(WireTest.registered("sluice.usage-page"), new UsagePage(1, List.of(row), true, query));
    }

    private static <T> void roundTrip(LocalCodec.WireForm<T> form, T value) {
        Buffer buffer = Buffer.buffer();
        form.write(buffer, value);
        assertThat(form.read(buffer, 0)).isEqualTo(value);
        Golden.assertPinned("bus.hex", form.getClass().getSimpleName(), buffer.getBytes());
    }
}
