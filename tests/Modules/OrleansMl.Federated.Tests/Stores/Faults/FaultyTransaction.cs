using System.Data;
using System.Data.Common;

namespace OrleansMl.Federated.Tests.Stores.Faults;

internal sealed class FaultyTransaction(DbConnection connection, DbTransaction inner, StepPlan plan)
    : DbTransaction
{
    public override IsolationLevel IsolationLevel => inner.IsolationLevel;

    protected override DbConnection DbConnection => connection;

    public override void Commit()
    {
        plan.Step();
        inner.Commit();
        // The worst case: committed but not acknowledged.
        plan.Step();
    }

    public override void Rollback() => inner.Rollback();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            inner.Dispose();
        base.Dispose(disposing);
    }
}
