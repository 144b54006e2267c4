using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Security;

public sealed class PostgreSqlAuditLogTests(PostgresServer postgres)
    : AuditTableContract(DatabaseProvider.PostgreSql, postgres);
