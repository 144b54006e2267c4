using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Security;

public sealed class SqliteAuditLogTests(PostgresServer postgres)
    : AuditTableContract(DatabaseProvider.Sqlite, postgres);
