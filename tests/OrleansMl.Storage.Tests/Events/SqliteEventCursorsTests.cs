using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Events;

public sealed class SqliteEventCursorsTests(PostgresServer postgres)
    : EventCursorsContract(DatabaseProvider.Sqlite, postgres);
