using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Security;

public sealed class MemoryAuditLogTests(PostgresServer postgres)
    : AuditLogContract(provider: null, postgres);
