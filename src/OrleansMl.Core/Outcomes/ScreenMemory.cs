namespace OrleansMl.Core.Outcomes;

/// <summary>What the check of new rows remembers from cycle to cycle.</summary>
public sealed record ScreenMemory
{
    /// <summary>The served losses of the latest sound blocks of rows, oldest first.</summary>
    public IReadOnlyList<double> Losses { get; init; } = [];

    /// <summary>For how many rows in succession something has looked wrong.</summary>
    public long SuspectRows { get; init; }

    /// <summary>The fault of the latest block, if it raised the loss; otherwise null.</summary>
    public OpenIncident? Incident { get; init; }

    /// <summary>The <see cref="HoldReason.Subjects"/> whose change a user has accepted, for as long as it stands out.</summary>
    public IReadOnlyList<string> Accepted { get; init; } = [];
}
