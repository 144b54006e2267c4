using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Serving.Predictions;

public sealed class SqliteKeyedOutcomeTests(PostgresServer postgres)
    : KeyedOutcomeContract(DatabaseProvider.Sqlite, postgres);
