using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Learners.Tests.Stores;

public sealed class SqliteKeyStoreTests(PostgresServer postgres)
    : KeyStoreContract(DatabaseProvider.Sqlite, postgres);
