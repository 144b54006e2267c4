namespace OrleansMl.Contracts.Reports;

/// <summary>A problem that a model report detected, with the evidence and a suggested fix.</summary>
public sealed record ReportFinding
{
    /// <summary>The kind of finding, in snake case, such as <c>weak_slice</c>.</summary>
    public required string Code { get; init; }

    /// <summary>The severity.</summary>
    public required FindingSeverity Severity { get; init; }

    /// <summary>A one-sentence description of the problem.</summary>
    public required string Message { get; init; }

    /// <summary>The measurement that supports the finding, such as <c>accuracy 0.61 against 0.84 overall</c>.</summary>
    public required string Figure { get; init; }

    /// <summary>One sentence of advice on how to fix the problem.</summary>
    public required string Advice { get; init; }

    /// <summary>The name of the report section that produced the finding; empty if the finding concerns the whole report.</summary>
    public string Section { get; init; } = "";
}
