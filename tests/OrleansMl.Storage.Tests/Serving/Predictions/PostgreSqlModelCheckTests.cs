using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Serving.Predictions;

public sealed class PostgreSqlModelCheckTests(PostgresServer postgres)
    : ModelCheckContract(DatabaseProvider.PostgreSql, postgres);
