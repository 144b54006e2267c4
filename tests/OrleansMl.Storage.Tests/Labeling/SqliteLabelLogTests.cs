using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Labeling;

public sealed class SqliteLabelLogTests(PostgresServer postgres)
    : LabelLogContract(DatabaseProvider.Sqlite, postgres);
