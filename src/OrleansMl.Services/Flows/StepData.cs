namespace OrleansMl.Services.Flows;

/// <summary>How a type of step depends on the time at which it runs, which decides what a backfill can do with it.</summary>
public enum StepData
{
    /// <summary>Its result names no dataset that later steps read.</summary>
    None,

    /// <summary>Its result <c>dataset</c> is computed from its inputs.</summary>
    Derived,

    /// <summary>Its result <c>dataset</c> has whatever its source holds today.</summary>
    Fetched,

    /// <summary>It learns today's data, so it cannot be backfilled.</summary>
    Learned,
}
