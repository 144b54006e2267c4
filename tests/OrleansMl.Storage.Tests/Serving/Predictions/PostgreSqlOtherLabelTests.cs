using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Serving.Predictions;

public sealed class PostgreSqlOtherLabelTests(PostgresServer postgres)
    : OtherLabelContract(DatabaseProvider.PostgreSql, postgres);
