using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Serving.Predictions;

public sealed class SqliteOtherLabelTests(PostgresServer postgres)
    : OtherLabelContract(DatabaseProvider.Sqlite, postgres);
