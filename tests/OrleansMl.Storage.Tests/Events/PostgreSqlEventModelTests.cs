using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Events;

public sealed class PostgreSqlEventModelTests(PostgresServer postgres)
    : EventModelContract(DatabaseProvider.PostgreSql, postgres);
