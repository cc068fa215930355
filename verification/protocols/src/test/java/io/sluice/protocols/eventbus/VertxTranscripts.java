package io.sluice.protocols.eventbus;

import io.sluice.testsupport.transcripts.RecordedPeer;
import io.sluice.testsupport.transcripts.Recording;
import io.sluice.testsupport.transcripts.Transcript;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.function.ToIntFunction;

/** Plays {@link BridgeScript} on a bridge, and supplies the transcript of Vert.x's own. */
final class VertxTranscripts {
    private VertxTranscripts() {}

    static Recording ofVertx(List<Long> seeds) throws Exception {
        return RecordedPeer.of("vertx-bridges", JsonObject.class, VertxTranscripts.class)
                .recording("vertx", seeds, () -> {
                    try (HomeBridges vertx = new HomeBridges()) {
                        return play(vertx::port, BridgeSocket.login("any", "unchecked"), seeds);
                    }
                });
    }

    static Transcript play(ToIntFunction<BridgeSocket.Wire> ports, String login, List<Long> seeds) throws Exception {
        Transcript transcript = new Transcript();
        for (long seed : seeds) {
            try (BridgeScript script = new BridgeScript(ports, login, seed)) {
                transcript.add("bridge-" + seed, script.notes);
                transcript.play("bridge-" + seed, script::run);
            }
        }
        return transcript;
    }
}
