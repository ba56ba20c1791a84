package io.rotamq.server.admin;

import io.rotamq.config.parser.Glob;
import io.rotamq.config.sharing.SharingRule;
import io.rotamq.config.sharing.SharingRules;
import io.rotamq.server.group.sharing.Sharing;

/** A broker that nobody subscribed at. */
public final class NoGroups implements Sharing {

    @Override
    public SharingRules rules() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void set(SharingRule rule, boolean merged) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Sharing dryRun() {
        return this;
    }

    @Override
    public boolean reset(Glob share, Glob filter) {
        return false;
    }
}
