using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Mlflow.Tests.Stores;

public sealed class PostgreSqlRegistryStoresTests(PostgresServer postgres)
    : RegistryStoresContract(DatabaseProvider.PostgreSql, postgres);
