using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Federated.Tests.Stores;

public sealed class SqliteUpdateLedgerTests(PostgresServer postgres)
    : UpdateLedgerContract(DatabaseProvider.Sqlite, postgres);
