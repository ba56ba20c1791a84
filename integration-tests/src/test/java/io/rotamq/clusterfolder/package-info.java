/** Nodes that start from a cluster folder, with its certificates and their own etcd. */
package io.rotamq.clusterfolder;
