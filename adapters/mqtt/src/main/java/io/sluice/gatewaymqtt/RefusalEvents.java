package io.sluice.gatewaymqtt;

import io.sluice.gateway.spi.LoopServices;
import io.sluice.gateway.spi.session.RefusalEventLimiter;
import io.sluice.gatewaymqtt.wire.ReasonCode;
import java.util.Locale;

/** Words the events for refusals. <em>Confined to:</em> one event loop. */
final class RefusalEvents {
    private final LoopServices services;
    private final RefusalEventLimiter texts;

    private record Cause(String tenant, ReasonCode code, String what) {}

    RefusalEvents(LoopServices services) {
        this.services = services;
        this.texts = new RefusalEventLimiter(services.timers());
    }

    /** @param tenant empty for a client that has shown no valid key: then nothing that it chose is quoted */
    void report(String tenant, String client, ReasonCode code, String what, String why) {
        String name = RefusalEventLimiter.printable(client);
        String text = "MQTT client " + name + ": " + what + ": " + RefusalEventLimiter.printable(why) + ".";
        if (tenant.isEmpty() || !texts.admits(new Cause(tenant, code, what), text)) {
            text = (tenant.isEmpty() ? "MQTT clients without a login: " : "Further MQTT clients: ") + what + ": "
                    + code.name().toLowerCase(Locale.ROOT).replace('_', ' ') + ".";
        }
        services.reportRefusal(tenant, name, text);
    }
}
