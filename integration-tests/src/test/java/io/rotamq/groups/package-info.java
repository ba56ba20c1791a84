/** Creating, inspecting and changing groups. */
package io.rotamq.groups;
