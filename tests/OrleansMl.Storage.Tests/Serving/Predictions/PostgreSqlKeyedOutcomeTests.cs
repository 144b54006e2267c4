using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Serving.Predictions;

public sealed class PostgreSqlKeyedOutcomeTests(PostgresServer postgres)
    : KeyedOutcomeContract(DatabaseProvider.PostgreSql, postgres);
