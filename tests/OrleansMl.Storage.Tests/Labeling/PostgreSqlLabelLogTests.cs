using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Labeling;

public sealed class PostgreSqlLabelLogTests(PostgresServer postgres)
    : LabelLogContract(DatabaseProvider.PostgreSql, postgres);
