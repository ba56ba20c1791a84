package io.rotamq.server.admin.dashboard;

import io.rotamq.api.ApiModule;
import io.rotamq.api.Route;
import java.util.List;

/** {@code /} and {@code /dashboard/*}: static files, which contain no data of the broker. */
public final class DashboardRoutes implements ApiModule {
    private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/dist/";

    @Override
    public List<Route> routes() {
        return List.of(
                Route.file("/", "/dashboard/index.html"),
                Route.file("/dashboard/vendor/uplot.js", UPLOT + "uPlot.esm.js"),
                Route.file("/dashboard/vendor/uplot.css", UPLOT + "uPlot.min.css"),
                Route.files("/dashboard", "/dashboard"));
    }
}
