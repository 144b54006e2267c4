using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Tracking;

public sealed class SqliteTrackingStoreTests(PostgresServer postgres)
    : TrackingStoreContract(DatabaseProvider.Sqlite, postgres);
