package io.sluice.tenantmanager.service;

import io.sluice.config.HeapAccount;
import io.sluice.log.api.LogStateMachine;
import io.sluice.tenantmanager.control.ControlMachine;
import io.sluice.tenantmanager.control.DefinitionHeap;
import io.sluice.tenantmanager.control.EntryCodec;
import io.sluice.tenantmanager.control.SnapshotFile;
import io.sluice.tenantmanager.control.state.ControlEntry;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.directory.TenantDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Connects the {@link ControlMachine}, which is the state machine of tenants and definitions, to its Raft log. For each
 * committed entry, this class decodes and applies the command, updates the {@link TenantDirectory} from which the
 * gateway reads, and notifies the listeners.
 *
 * <p><i>Confined to:</i> the control shard's apply thread.
 */
public final class ControlShard implements LogStateMachine {
    /** Receives the control shard's events. It is called on the apply thread, and must return quickly. */
    interface Listener {
        void applied(String requestId, ControlMachine.Applied applied);

        void restored();

        void leading();

        void following();
    }

    private final ControlState state;
    private final ControlMachine machine;
    private final TenantDirectory directory;
    private final DefinitionHeap heap;

    private final EntryCodec codec = new EntryCodec();
    private final SnapshotFile snapshots = new SnapshotFile();
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private boolean leads;

    public ControlShard(ControlState state, ControlMachine machine, TenantDirectory directory) {
        this(state, machine, directory, new DefinitionHeap(state, machine, HeapAccount.unlimited()));
    }

    ControlShard(ControlState state, ControlMachine machine, TenantDirectory directory, DefinitionHeap heap) {
        this.heap = heap;
        this.state = state;
        this.machine = machine;
        this.directory = directory;
    }

    /** Adds a listener, and notifies it at once if this replica is already the leader. Safe for any thread. */
    synchronized void listen(Listener listener) {
        listeners.add(listener);
        if (leads) {
            listener.leading();
        }
    }

    @Override
    public void apply(long index, ByteBuffer bytes) {
        ControlEntry entry = codec.decode(bytes);
        ControlMachine.Applied applied = machine.apply(index, entry);
        heap.count(applied.tenants());
        applied.tenants().forEach(directory::update);
        directory.complete();
        listeners.forEach(listener -> listener.applied(entry.requestId(), applied));
    }

    @Override
    public synchronized void onLeading(long term) {
        directory.caughtUp();
        leads = true;
        listeners.forEach(Listener::leading);
    }

    @Override
    public synchronized void onFollowing(String leader) {
        if (!leader.isEmpty()) {
            directory.caughtUp();
        }
        leads = false;
        listeners.forEach(Listener::following);
    }

    @Override
    public Capture capture() {
        SnapshotFile.Writer writer = snapshots.capture(state);
        return (path, pace) -> writer.write(path);
    }

    @Override
    public void restore(Path path) throws IOException {
        snapshots.restore(state, path);
        heap.countAll();
        directory.reload();
        directory.complete();
        listeners.forEach(Listener::restored);
    }

    @Override
    public LivePins livePins() {
        return state.usage()::liveBytes;
    }
}
