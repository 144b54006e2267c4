using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.History;

public sealed class SqliteHistoryStoreTests(PostgresServer postgres)
    : HistoryStoreContract(DatabaseProvider.Sqlite, postgres);
