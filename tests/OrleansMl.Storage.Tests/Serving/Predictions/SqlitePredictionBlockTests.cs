using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Serving.Predictions;

public sealed class SqlitePredictionBlockTests(PostgresServer postgres)
    : PredictionBlockContract(DatabaseProvider.Sqlite, postgres);
