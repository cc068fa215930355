package io.sluice.mixed.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;

/** What a client shows to a node. */
public record Login(String tenant, String secret, String accessKeyId) {
    public String basic() {
        return "Basic " + Base64.getEncoder().encodeToString((tenant + ":" + secret).getBytes(UTF_8));
    }
}
