package io.rotamq.server.listener;

import io.netty.channel.ChannelFactory;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.nio.channels.spi.SelectorProvider;

/**
 * The socket implementation: epoll where the native library loads, which saves about a third of the
 * system call overhead, otherwise NIO.
 *
 * <p>Netty's io_uring was no cheaper, since most of what remains is the kernel's TCP send path.
 */
record Transport(
        String name,
        IoHandlerFactory handlers,
        ChannelFactory<ServerChannel> dualStack,
        ChannelFactory<ServerChannel> ipv4) {
    static Transport best() {
        return Epoll.isAvailable() ? epoll() : nio();
    }

    static Transport epoll() {
        return new Transport(
                "epoll",
                EpollIoHandler.newFactory(),
                EpollServerSocketChannel::new,
                () -> new EpollServerSocketChannel(SocketProtocolFamily.INET));
    }

    static Transport nio() {
        return new Transport(
                "nio",
                NioIoHandler.newFactory(),
                NioServerSocketChannel::new,
                () ->
                        new NioServerSocketChannel(
                                SelectorProvider.provider(), SocketProtocolFamily.INET));
    }
}
