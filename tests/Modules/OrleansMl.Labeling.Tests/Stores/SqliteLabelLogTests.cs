using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Labeling.Tests.Stores;

public sealed class SqliteLabelLogTests(PostgresServer postgres)
    : LabelLogContract(DatabaseProvider.Sqlite, postgres);
