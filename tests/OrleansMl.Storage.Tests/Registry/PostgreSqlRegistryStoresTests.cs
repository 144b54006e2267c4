using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Registry;

public sealed class PostgreSqlRegistryStoresTests(PostgresServer postgres)
    : RegistryStoresContract(DatabaseProvider.PostgreSql, postgres);
