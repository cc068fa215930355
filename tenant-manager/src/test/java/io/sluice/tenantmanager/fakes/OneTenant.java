package io.sluice.tenantmanager.fakes;

import io.sluice.tenantmanager.api.AuthResult;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.KnownKey;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.api.TenantChange;
import io.sluice.tenantmanager.api.TenantView;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A directory with the tenant 1, {@code acme}, whose limits a test changes. */
public final class OneTenant implements Directory {
    public @Nullable TenantView view;

    public OneTenant(Limits limits) {
        view = view(limits, false);
    }

    public static TenantView view(Limits limits, boolean suspended) {
        return new TenantView(1, "acme", "123456789012", suspended, 1, limits, Map.of(), List.of());
    }

    @Override
    public @Nullable TenantView tenant(long tenantId) {
        return tenantId == 1 ? view : null;
    }

    @Override
    public AuthResult authenticate(Credential credential) {
        throw new UnsupportedOperationException();
    }

    @Override
    public @Nullable TenantView tenant(String name) {
        return name.equals("acme") ? view : null;
    }

    @Override
    public @Nullable KnownKey signingKey(String accessKeyId) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean hasKey(long tenantId, String keyName) {
        throw new UnsupportedOperationException();
    }

    @Override
    public AutoCloseable onChange(Consumer<TenantChange> listener) {
        throw new UnsupportedOperationException();
    }
}
