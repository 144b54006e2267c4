using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Federated.Tests.Stores;

public sealed class MemoryDeviceRegistryTests(PostgresServer postgres)
    : DeviceRegistryContract(provider: null, postgres);
