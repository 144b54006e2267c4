using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Serving.Predictions;

public sealed class SqliteModelCheckTests(PostgresServer postgres)
    : ModelCheckContract(DatabaseProvider.Sqlite, postgres);
