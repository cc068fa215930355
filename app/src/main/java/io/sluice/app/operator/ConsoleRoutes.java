package io.sluice.app.operator;

import io.sluice.console.ConsoleFile;
import io.sluice.console.ConsoleFiles;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.OptionRules;
import io.sluice.protocol.QueueOption;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;

/**
 * Serves the web console under {@code /console/}. The pages hold no secret: what they show, they get from the API with
 * the user's token. Safe for any event loop.
 */
final class ConsoleRoutes {
    private static final String ROOT = "/console/";

    /** Scripts, styles and requests of our own only, and no text that becomes HTML. */
    private static final String POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
                    + " connect-src 'self'; form-action 'none'; base-uri 'none'; frame-ancestors 'none';"
                    + " require-trusted-types-for 'script'; trusted-types lit-html";

    private static final ConsoleFiles PACKAGED = ConsoleFiles.load(optionRules());

    private final ConsoleFiles files;

    /** @param folder to read our own files from each time, or empty */
    ConsoleRoutes(String folder) {
        files = folder.isEmpty() ? PACKAGED : ConsoleFiles.of(Path.of(folder), optionRules());
    }

    private static String optionRules() {
        JsonObject refused = new JsonObject();
        for (GroupForm form : GroupForm.values()) {
            refused.put(form.label(), OptionRules.refusedBy(form));
        }
        List<String> compatibility =
                QueueOption.COMPATIBILITY.stream().map(QueueOption::label).toList();
        return JsonObject.of("refused", refused, "compatibility", compatibility).encode();
    }

    /** Answers if the path is the console's. */
    boolean serves(HttpServerRequest request) {
        String path = request.path() == null ? "" : request.path();
        boolean reading =
                request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD);
        if (reading && (path.equals("/") || path.equals("/console"))) {
            request.response()
                    .setStatusCode(302)
                    .putHeader("Location", "console/")
                    .end();
            return true;
        }
        ConsoleFile file = reading && path.startsWith(ROOT) ? files.find(path.substring(ROOT.length())) : null;
        if (file != null) {
            send(request, file);
        }
        return file != null;
    }

    private static void send(HttpServerRequest request, ConsoleFile file) {
        HttpServerResponse response = request.response()
                .putHeader("Content-Security-Policy", POLICY)
                .putHeader("X-Content-Type-Options", "nosniff")
                .putHeader("Referrer-Policy", "no-referrer")
                .putHeader("Cross-Origin-Opener-Policy", "same-origin")
                .putHeader("Cache-Control", "no-cache")
                .putHeader("Vary", "Accept-Encoding")
                .putHeader("ETag", file.etag());
        if (file.etag().equals(request.getHeader("If-None-Match"))) {
            response.setStatusCode(304).end();
            return;
        }
        String accepted = request.getHeader("Accept-Encoding");
        boolean zipped = accepted != null && accepted.contains("gzip");
        if (zipped) {
            response.putHeader("Content-Encoding", "gzip");
        }
        byte[] body = zipped ? file.gzip() : file.body();
        response.putHeader("Content-Type", file.type()).putHeader("Content-Length", Integer.toString(body.length));
        if (request.method().equals(HttpMethod.HEAD)) {
            response.end();
        } else {
            response.end(Buffer.buffer(body));
        }
    }
}
