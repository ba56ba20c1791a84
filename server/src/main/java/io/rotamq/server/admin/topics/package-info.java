/** The tree of the topics that are being published, kept only while somebody asks for it. */
@NullMarked
package io.rotamq.server.admin.topics;

import org.jspecify.annotations.NullMarked;
