using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Serving.Predictions;

public sealed class PostgreSqlPredictionBlockTests(PostgresServer postgres)
    : PredictionBlockContract(DatabaseProvider.PostgreSql, postgres);
