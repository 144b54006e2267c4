using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Federated.Tests.Stores;

public sealed class PostgreSqlDeviceRegistryTests(PostgresServer postgres)
    : DeviceRegistryContract(DatabaseProvider.PostgreSql, postgres);
