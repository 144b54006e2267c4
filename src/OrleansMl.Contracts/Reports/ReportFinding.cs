namespace OrleansMl.Contracts.Reports;

/// <summary>A problem that a report found, with its evidence and its fix.</summary>
public sealed record ReportFinding
{
    /// <summary>The kind of finding, in snake case, such as <c>weak_slice</c>.</summary>
    public required string Code { get; init; }

    /// <summary>The severity.</summary>
    public required FindingSeverity Severity { get; init; }

    /// <summary>The problem, in one sentence.</summary>
    public required string Message { get; init; }

    /// <summary>The measurement behind it, such as <c>accuracy 0.61 against 0.84 overall</c>.</summary>
    public required string Figure { get; init; }

    /// <summary>What to change, in one sentence.</summary>
    public required string Advice { get; init; }

    /// <summary>The name of the section that found it; empty for a finding about the whole report.</summary>
    public string Section { get; init; } = "";
}
