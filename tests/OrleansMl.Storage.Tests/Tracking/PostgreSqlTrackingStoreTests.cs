using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Tracking;

public sealed class PostgreSqlTrackingStoreTests(PostgresServer postgres)
    : TrackingStoreContract(DatabaseProvider.PostgreSql, postgres);
