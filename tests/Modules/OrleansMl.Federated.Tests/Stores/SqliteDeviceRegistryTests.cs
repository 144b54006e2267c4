using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Federated.Tests.Stores;

public sealed class SqliteDeviceRegistryTests(PostgresServer postgres)
    : DeviceRegistryContract(DatabaseProvider.Sqlite, postgres);
