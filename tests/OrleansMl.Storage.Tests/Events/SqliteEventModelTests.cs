using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Events;

public sealed class SqliteEventModelTests(PostgresServer postgres)
    : EventModelContract(DatabaseProvider.Sqlite, postgres);
