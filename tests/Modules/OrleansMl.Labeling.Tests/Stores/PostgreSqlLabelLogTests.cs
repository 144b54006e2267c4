using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Labeling.Tests.Stores;

public sealed class PostgreSqlLabelLogTests(PostgresServer postgres)
    : LabelLogContract(DatabaseProvider.PostgreSql, postgres);
