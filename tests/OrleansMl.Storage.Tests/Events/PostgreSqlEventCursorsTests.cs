using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Events;

public sealed class PostgreSqlEventCursorsTests(PostgresServer postgres)
    : EventCursorsContract(DatabaseProvider.PostgreSql, postgres);
