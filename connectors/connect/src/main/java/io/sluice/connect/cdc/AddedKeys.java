package io.sluice.connect.cdc;

import io.sluice.connect.change.ChangeLayout;
import io.sluice.protocol.Message;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The keys that the open transaction has given to rows of a table whose primary key is deferrable. Two rows can share
 * such a key until one of them gives it up, and a copy would then lose both. <em>Confined to:</em> one thread.
 */
final class AddedKeys {
    /** Beyond this, every key counts as added. */
    private static final int MAX_BYTES = 8 << 20;

    private static final int ENTRY_BYTES = 80;

    private final Set<String> keys = new HashSet<>();
    private long bytes;

    /** Notes the messages of a change, and returns whether it deletes a key that two rows may share. */
    boolean isAmbiguous(List<Message> change) {
        for (Message message : change) {
            String operation = message.headers().get(ChangeLayout.OP);
            if (ChangeLayout.DELETE.equals(operation) && (bytes > MAX_BYTES || keys.contains(message.key()))) {
                return true;
            } else if (ChangeLayout.INSERT.equals(operation) && bytes <= MAX_BYTES) {
                keys.add(message.key());
                bytes += ENTRY_BYTES + message.key().length();
            }
        }
        return false;
    }
}
