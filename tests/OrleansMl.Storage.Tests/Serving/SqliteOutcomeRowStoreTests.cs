using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Serving;

public sealed class SqliteOutcomeRowStoreTests(PostgresServer postgres)
    : OutcomeRowStoreContract(DatabaseProvider.Sqlite, postgres);
