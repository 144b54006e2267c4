using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Learners.Tests.Stores;

public sealed class PostgreSqlKeyStoreTests(PostgresServer postgres)
    : KeyStoreContract(DatabaseProvider.PostgreSql, postgres);
