using System.Data.Common;

namespace OrleansMl.Federated.Tests.Stores.Faults;

internal sealed class FaultyDataSource(DbDataSource inner, StepPlan plan) : DbDataSource
{
    public override string ConnectionString => inner.ConnectionString;

    protected override DbConnection CreateDbConnection() =>
        new FaultyConnection(inner.CreateConnection(), plan);
}
