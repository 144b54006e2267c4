using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Registry;

public sealed class SqliteRegistryStoresTests(PostgresServer postgres)
    : RegistryStoresContract(DatabaseProvider.Sqlite, postgres);
