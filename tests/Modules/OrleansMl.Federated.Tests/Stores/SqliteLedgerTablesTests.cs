using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Federated.Tests.Stores;

public sealed class SqliteLedgerTablesTests(PostgresServer postgres)
    : LedgerTablesContract(DatabaseProvider.Sqlite, postgres);
