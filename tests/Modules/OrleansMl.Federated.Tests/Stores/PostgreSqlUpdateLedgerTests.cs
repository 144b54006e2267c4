using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Federated.Tests.Stores;

public sealed class PostgreSqlUpdateLedgerTests(PostgresServer postgres)
    : UpdateLedgerContract(DatabaseProvider.PostgreSql, postgres);
