package io.sluice.tenantmanager.rest.validation;

import com.fasterxml.jackson.core.JsonFactory;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.jackson.DatabindCodec;
import io.vertx.core.spi.json.JsonCodec;
import java.io.IOException;

/**
 * Gives Vert.x a JSON codec that retains no long field names (docs/adr/0230).
 *
 * <p>The default Jackson codec caches up to 18,000 field names of up to 50,000 characters. Clients choose those names,
 * and so could fill the heap. Vert.x loads this class as a service, so it applies to request bodies, tokens and JSON
 * within attributes alike. Safe for any thread.
 */
public final class BoundedJsonFactory implements io.vertx.core.spi.JsonFactory {
    /** A longer JSON document is parsed with a name cache of its own, which is discarded afterwards. */
    private static final int MAX_SHARED_LENGTH = 256;

    @Override
    public JsonCodec codec() {
        return new BoundedCodec();
    }

    private static final class BoundedCodec extends DatabindCodec {
        @Override
        public <T> T fromString(String text, Class<T> type) {
            try {
                return fromParser(factoryFor(text.length()).createParser(text), type);
            } catch (IOException e) {
                throw new DecodeException("cannot read the text", e);
            }
        }

        @Override
        public <T> T fromBuffer(Buffer bytes, Class<T> type) {
            try {
                return fromParser(factoryFor(bytes.length()).createParser(bytes.getBytes()), type);
            } catch (IOException e) {
                throw new DecodeException("cannot read the text", e);
            }
        }

        private static JsonFactory factoryFor(int length) {
            JsonFactory shared = mapper().getFactory();
            return length <= MAX_SHARED_LENGTH
                    ? shared
                    : shared.rebuild()
                            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                            .build()
                            .setCodec(mapper());
        }
    }
}
