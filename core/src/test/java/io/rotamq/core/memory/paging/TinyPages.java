package io.rotamq.core.memory.paging;

import io.rotamq.core.port.CoreSettings;

/** Settings under which a simulated queue pages from its third or fourth message on. */
public final class TinyPages {
    /** Pages too, since it shows a rare sequence only then. */
    public static final long ODD_PAGING_SEED = 1_533;

    private TinyPages() {}

    /** Every second seed pages; with {@code -Dsim.paging=true}, all do. */
    public static CoreSettings.Paging of(long seed) {
        if (seed % 2 != 0 && seed != ODD_PAGING_SEED && !Boolean.getBoolean("sim.paging")) {
            return CoreSettings.Paging.OFF;
        }
        int pageBytes = seed % 3 == 0 ? 100 : 500;
        return new CoreSettings.Paging(
                1L << 30, pageBytes, seed % 5 < 3 ? 2 : 3, false, false, false, false);
    }
}
