namespace OrleansMl.Contracts.Flows;

/// <summary>The result of checking a flow without running it.</summary>
public sealed record FlowCheck
{
    /// <summary>The steps in a valid execution order, each with its dependencies.</summary>
    public required IReadOnlyDictionary<string, IReadOnlyList<string>> Steps { get; init; }

    /// <summary>The next scheduled run times.</summary>
    public IReadOnlyList<DateTimeOffset> Next { get; init; } = [];

    /// <summary>Likely mistakes that do not prevent saving the flow, such as a trigger for a dataset that does not exist.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];
}
