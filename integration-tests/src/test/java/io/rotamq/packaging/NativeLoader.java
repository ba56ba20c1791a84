package io.rotamq.packaging;

import com.github.luben.zstd.Zstd;
import io.netty.channel.epoll.Epoll;
import java.sql.DriverManager;
import net.jpountz.lz4.LZ4Factory;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSsl;
import org.rocksdb.RocksDB;
import org.xerial.snappy.Snappy;

/** Loads every native library of the distribution, and fails where the product would fall back. */
final class NativeLoader {
    private NativeLoader() {}

    public static void main(String[] arguments) throws Exception {
        RocksDB.loadLibrary();
        DriverManager.getConnection("jdbc:sqlite::memory:").close();
        Snappy.compress("job");
        Zstd.compress(new byte[1]);
        LZ4Factory.nativeInstance();
        Epoll.ensureAvailability();
        org.apache.ratis.thirdparty.io.netty.channel.epoll.Epoll.ensureAvailability();
        OpenSsl.ensureAvailability();
        // By name, since only builds for Linux with glibc have it.
        Class<?> corretto =
                Class.forName("com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider");
        corretto.getMethod("assertHealthy").invoke(corretto.getField("INSTANCE").get(null));
        System.out.println("all loaded");
    }
}
