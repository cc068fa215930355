package io.sluice.tenantmanager.service.permission;

import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.control.command.ShareCommand;
import io.sluice.tenantmanager.control.shares.TenantShares;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which offers and links a tenant's API key may change. An <em>offer</em> lets another tenant copy a stream,
 * and a <em>link</em> copies an offered stream into a queue.
 */
final class ShareAccess {
    private ShareAccess() {}

    /** Returns why the key may not request the command, or null. */
    static @Nullable String denied(Principal key, TenantShares shares, ShareCommand command) {
        if (command instanceof ShareCommand.PutOffer put) {
            return ofOffer(key, put.group(), put.queue());
        } else if (command instanceof ShareCommand.RevokeOffer revoke) {
            return ofOffer(key, revoke.group(), revoke.queue());
        } else if (command instanceof ShareCommand.PutLink put) {
            String denied = ChangePermissions.firstDenial(Stream.of(
                    ChangePermissions.deniedManage(
                            key, put.into().group(), put.into().queue()),
                    ofRemoval(key, shares, put.link())));
            return denied != null
                            || key.permissions()
                                    .mayPublish(put.into().group(), put.into().queue())
                    ? denied
                    : lacks(key, "publish:" + put.into());
        }
        return ofRemoval(key, shares, ((ShareCommand.RemoveLink) command).link());
    }

    /**
     * Returns why the API key may not change an offer of this stream, or null. It needs the permissions to consume the
     * stream and to manage keys. With these, it could grant access anyway, by creating another key.
     */
    private static @Nullable String ofOffer(Principal key, String group, String queue) {
        if (!key.permissions().mayManageKeys()) {
            return lacks(key, "manage:keys");
        }
        return key.permissions().mayConsume(group, queue) ? null : lacks(key, "consume:" + group + "/" + queue);
    }

    private static @Nullable String ofRemoval(Principal key, TenantShares shares, String name) {
        return shares.link(name)
                .map(link -> ChangePermissions.deniedManage(
                        key, link.target().group(), link.target().queue()))
                .orElse(null);
    }

    private static String lacks(Principal key, String permission) {
        return "API key '" + key.keyName() + "' needs the permission " + permission + " for this";
    }
}
