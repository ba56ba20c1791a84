package io.rotamq.runner.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.rotamq.formats.address.Hosts;
import io.rotamq.tools.client.BrokerAddress;
import io.rotamq.tools.client.OptionValues;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves the runner's metrics and health, on a thread of its own. A connection gets one answer, and
 * nothing that a caller does is logged.
 */
public final class MetricsServer implements AutoCloseable {
    static final int MAX_CONNECTIONS = 128;

    private static final int CONNECTION_SECONDS = 10;

    private final Supplier<String> metrics;
    private final Supplier<@Nullable String> health;
    private final boolean onLoopback;
    private final EventLoopGroup thread;

    /** The open connections with their callers, oldest first. Owned by the server's thread. */
    private final Map<SocketChannel, InetAddress> connections = new LinkedHashMap<>();

    /**
     * Throws IllegalArgumentException if it cannot listen there.
     *
     * @param health why the runner takes no jobs; null if it does
     */
    public MetricsServer(
            String address, Supplier<String> metrics, Supplier<@Nullable String> health) {
        this.metrics = metrics;
        this.health = health;
        String text = address.strip().replaceFirst("^:?(?=\\d+$)", "127.0.0.1:");
        OptionValues.require(text.matches(".+:\\d{1,5}"), "--metrics must be PORT or HOST:PORT");
        InetSocketAddress local = resolve(text);
        onLoopback = local.getAddress().isLoopbackAddress();
        thread = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        ChannelFuture bound =
                new ServerBootstrap()
                        .group(thread)
                        .channel(NioServerSocketChannel.class)
                        .childHandler(
                                new ChannelInitializer<SocketChannel>() {
                                    @Override
                                    protected void initChannel(SocketChannel channel) {
                                        accept(channel);
                                    }
                                })
                        .bind(local)
                        .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            close();
            throw cannotListen(text, bound.cause());
        }
    }

    private static InetSocketAddress resolve(String text) {
        try {
            BrokerAddress parsed = BrokerAddress.parse(text, 0);
            return new InetSocketAddress(InetAddress.getByName(parsed.host()), parsed.port());
        } catch (UnknownHostException | IllegalArgumentException e) {
            throw cannotListen(text, e);
        }
    }

    private static IllegalArgumentException cannotListen(String address, Throwable cause) {
        return new IllegalArgumentException(
                "--metrics: cannot listen on " + address + ": " + cause.getMessage(), cause);
    }

    @Override
    public void close() {
        thread.shutdownGracefully(0, 1, SECONDS).awaitUninterruptibly();
    }

    private void accept(SocketChannel channel) {
        if (connections.size() == MAX_CONNECTIONS) {
            makeRoom();
        }
        connections.put(channel, channel.remoteAddress().getAddress());
        Future<?> limit =
                channel.eventLoop().schedule(() -> channel.close(), CONNECTION_SECONDS, SECONDS);
        channel.closeFuture()
                .addListener(_ -> {
                    limit.cancel(false);
                    connections.remove(channel);
                });
        // The codec's defaults allow 4 KiB for the request line, and 8 KiB for the headers.
        channel.pipeline().addLast(new HttpServerCodec(), new Exchange());
    }

    /** Closes the oldest connection of the caller that has most, so that a probe always gets in. */
    private void makeRoom() {
        Map<InetAddress, Integer> counts = new HashMap<>();
        connections.values().forEach(caller -> counts.merge(caller, 1, Integer::sum));
        int most = Collections.max(counts.values());
        SocketChannel oldest =
                connections.entrySet().stream()
                        .filter(each -> counts.getOrDefault(each.getValue(), 0) == most)
                        .findFirst()
                        .orElseThrow()
                        .getKey();
        connections.remove(oldest);
        oldest.close();
    }

    private final class Exchange extends SimpleChannelInboundHandler<HttpRequest> {
        private boolean answered;

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpRequest request) {
            if (!answered) {
                answered = true;
                context.writeAndFlush(answer(request)).addListener(ChannelFutureListener.CLOSE);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            context.close();
        }
    }

    private HttpResponse answer(HttpRequest request) {
        if (request.decoderResult().isFailure()) {
            return response(400, "the request is too long, or is not HTTP\n");
        }
        // Any page in a local browser can reach loopback, under the name of its own site.
        if (onLoopback && Hosts.isForeign(request.headers().get("Host", ""))) {
            return response(403, "the Host is not this runner; use its IP address or localhost\n");
        }
        String problem = health.get();
        return switch (new QueryStringDecoder(request.uri()).rawPath()) {
            case "/metrics" -> response(200, metrics.get());
            case "/health" ->
                    response(
                            problem == null ? 200 : 503,
                            Objects.requireNonNullElse(problem, "ok") + "\n");
            default -> response(404, "try /metrics or /health\n");
        };
    }

    private static HttpResponse response(int code, String text) {
        byte[] body = text.getBytes(UTF_8);
        HttpResponse response =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1,
                        HttpResponseStatus.valueOf(code),
                        Unpooled.wrappedBuffer(body));
        response.headers()
                .set("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
                .setInt("Content-Length", body.length)
                .set("Connection", "close");
        return response;
    }
}
