using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Federated.Tests.Stores;

public sealed class PostgreSqlLedgerTablesTests(PostgresServer postgres)
    : LedgerTablesContract(DatabaseProvider.PostgreSql, postgres);
