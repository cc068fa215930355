package io.sluice.tenantmanager.service.forecast;

import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.shares.Link;
import io.sluice.tenantmanager.control.shares.Offer;
import io.sluice.tenantmanager.control.shares.SharedQueue;
import io.sluice.tenantmanager.control.shares.Shares;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * Adds the effects on <em>links</em> to a forecast. A link copies a stream that one tenant has offered into a queue of
 * another tenant. It stops if either queue is deleted, and misses the messages that a purge of the stream drops.
 */
record ShareConsequences(Shares shares, TenantRecord before) {

    Forecast addTo(Forecast forecast, ControlCommand command) {
        if (!(forecast.result() instanceof ControlResult.Done done)) {
            return forecast;
        }
        List<Consequence> all = new ArrayList<>(forecast.consequences());
        boolean drops = all.stream().anyMatch(Consequence::drops);
        for (Offer offer : shares.of(before.id()).offers()) {
            SharedQueue stream = offer.stream();
            if (shares.linkOf(offer).isEmpty()) {
                continue;
            }
            String link = stream.address() + ": the link of tenant " + offer.reader();
            if (isDeleted(stream, done)) {
                all.add(Consequence.note(link + ", which has accepted its offer, stops"));
            } else if (drops
                    && command instanceof ControlCommand.PurgeQueue purge
                    && stream.isNamed(purge.group(), purge.queue())
                    && stream.firstIn(before) != null) {
                all.add(Consequence.note(link + " misses the messages that it has not copied yet"));
            }
        }
        for (Link link : shares.of(before.id()).links()) {
            if (isDeleted(link.target(), done)) {
                all.add(Consequence.note(link.target().address() + ": the link from " + link.name() + " stops"));
            }
        }
        return new Forecast(forecast.result(), all, forecast.uses());
    }

    private boolean isDeleted(SharedQueue queue, ControlResult.Done done) {
        return done.tenant() != null && queue.firstIn(before) != null && queue.firstIn(done.tenant()) == null;
    }
}
