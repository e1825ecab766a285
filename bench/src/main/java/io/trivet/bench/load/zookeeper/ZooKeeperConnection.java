package io.trivet.bench.load.zookeeper;

import io.netty.channel.EventLoop;
import io.trivet.bench.load.generator.Connection;
import io.trivet.bench.load.generator.ResponseListener;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.apache.zookeeper.AsyncCallback.Create2Callback;
import org.apache.zookeeper.AsyncCallback.DataCallback;
import org.apache.zookeeper.AsyncCallback.StatCallback;
import org.apache.zookeeper.AsyncCallback.VoidCallback;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * One client's use of a shared session. A linearizable read is {@code sync} followed by {@code getData}. A revision is
 * the node's version plus one, so that the first is not 0.
 */
final class ZooKeeperConnection implements Connection {

    private static final int ANY_VERSION = -1;

    private final EventLoop loop;
    private final ZooKeeper session;
    private final boolean linearizable;

    /** The number of the call whose response is awaited. */
    private long current;

    ZooKeeperConnection(EventLoop loop, ZooKeeper session, boolean linearizable) {
        this.loop = loop;
        this.session = session;
        this.linearizable = linearizable;
    }

    @Override
    public void get(byte[] key, ResponseListener listener) {
        long call = ++current;
        if (linearizable) {
            VoidCallback synced = (code, path, context) -> {
                if (code != Code.OK.intValue()) {
                    respond(call, () -> fail(code, listener));
                }
            };
            session.sync(path(key), synced, null);
        }
        DataCallback read = (code, path, context, data, stat) -> respond(call, () -> {
            switch (Code.get(code)) {
                case OK -> listener.value(data, stat.getVersion() + 1L);
                case NONODE -> listener.missing();
                default -> fail(code, listener);
            }
        });
        session.getData(path(key), false, read, null);
    }

    @Override
    public void set(byte[] key, byte[] value, ResponseListener listener) {
        write(key, value, ANY_VERSION, listener);
    }

    @Override
    public void compareAndSet(byte[] key, byte[] value, long revision, ResponseListener listener) {
        write(key, value, (int) revision - 1, listener);
    }

    /** An unconditional write creates a missing node. */
    private void write(byte[] key, byte[] value, int version, ResponseListener listener) {
        long call = ++current;
        Create2Callback created = (code, path, context, name, stat) -> written(call, code, stat, listener);
        StatCallback updated = (code, path, context, stat) -> {
            if (code == Code.NONODE.intValue() && version == ANY_VERSION) {
                session.create(path, value, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT, created, null);
            } else {
                written(call, code, stat, listener);
            }
        };
        session.setData(path(key), value, version, updated, null);
    }

    private void written(long call, int code, Stat stat, ResponseListener listener) {
        respond(call, () -> {
            switch (Code.get(code)) {
                case OK -> listener.written(stat.getVersion() + 1L);
                case BADVERSION -> listener.conflict();
                default -> fail(code, listener);
            }
        });
    }

    /** Hands a result from the session's thread to the event loop. Only the first result of a call counts. */
    private void respond(long call, Runnable report) {
        loop.execute(() -> {
            if (call == current) {
                current++;
                report.run();
            }
        });
    }

    private static void fail(int code, ResponseListener listener) {
        listener.failed(Code.get(code).name().toLowerCase(Locale.ROOT));
    }

    private static String path(byte[] key) {
        return "/" + new String(key, StandardCharsets.US_ASCII);
    }

    @Override
    public void abandon() {
        current++;
    }
}
