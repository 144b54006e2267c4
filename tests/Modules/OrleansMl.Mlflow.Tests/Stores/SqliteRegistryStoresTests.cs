using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Mlflow.Tests.Stores;

public sealed class SqliteRegistryStoresTests(PostgresServer postgres)
    : RegistryStoresContract(DatabaseProvider.Sqlite, postgres);
