-- PostgreSQL rejects updates and deletions in a published table that has no replica identity. These two tables have no primary key,
-- and the unique index of OrleansStorage cannot serve, because it has an expression.
ALTER TABLE OrleansStorage REPLICA IDENTITY FULL;
ALTER TABLE oml_audit_cutoff REPLICA IDENTITY FULL;
