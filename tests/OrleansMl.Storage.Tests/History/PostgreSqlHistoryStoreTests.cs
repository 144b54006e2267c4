using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.History;

public sealed class PostgreSqlHistoryStoreTests(PostgresServer postgres)
    : HistoryStoreContract(DatabaseProvider.PostgreSql, postgres);
