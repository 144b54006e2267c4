using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Federated.Tests.Stores;

public sealed class MemoryUpdateLedgerTests(PostgresServer postgres)
    : UpdateLedgerContract(provider: null, postgres);
