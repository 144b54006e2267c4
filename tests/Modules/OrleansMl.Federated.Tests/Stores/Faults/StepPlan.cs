using Microsoft.Data.Sqlite;

namespace OrleansMl.Federated.Tests.Stores.Faults;

/// <summary>
/// Counts database steps (statements, and before and after each commit) and simulates a crash at one, after which nothing has an effect. An
/// earlier step may break the connection, which the process survives.
/// </summary>
internal sealed class StepPlan(int breaksAt, int diesAt)
{
    private const int SqliteBusy = 5;

    private int _steps;

    public bool Died => Volatile.Read(ref _steps) >= diesAt;

    public void Step()
    {
        var step = Interlocked.Increment(ref _steps);
        if (step >= diesAt)
            throw new ProcessDiedException();
        if (step == breaksAt)
            throw new SqliteException("injected: the connection broke", SqliteBusy);
    }
}
