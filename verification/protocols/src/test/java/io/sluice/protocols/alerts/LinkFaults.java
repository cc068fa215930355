package io.sluice.protocols.alerts;

import io.sluice.client.Delivery;
import java.io.IOException;

/** The faults of a link that copies another tenant's stream into the team's queue. */
final class LinkFaults {
    private LinkFaults() {}

    static void stall(FaultyTeam team) throws IOException {
        team.limits("{'messageBytes':100}");
        link(team, "{'form':'stream'}", 1);
    }

    /** The stream drops most of each burst before the link can read it. */
    static void gap(FaultyTeam team) throws IOException {
        link(team, "{'form':'stream','maxMessages':1}", 200);
    }

    private static void link(FaultyTeam reader, String streamOptions, int burstCount) throws IOException {
        FaultyTeam owner = reader.partner();
        owner.feed(streamOptions, burstCount);
        owner.admin("PUT", "/offers/" + FaultyTeam.QUEUE + "/" + reader.account.name(), "{'history':true}");
        reader.queue("q", "{}");
        reader.consume(FaultyTeam.QUEUE, Delivery::ack);
        String path = "/links/" + owner.account.name() + "/" + FaultyTeam.QUEUE;
        reader.admin("PUT", path, "{'into':'" + FaultyTeam.QUEUE + "'}");
    }
}
