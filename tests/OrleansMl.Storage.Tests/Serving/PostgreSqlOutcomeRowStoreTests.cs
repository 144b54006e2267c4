using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Serving;

public sealed class PostgreSqlOutcomeRowStoreTests(PostgresServer postgres)
    : OutcomeRowStoreContract(DatabaseProvider.PostgreSql, postgres);
