namespace OrleansMl.Cli.Operations;

/// <summary>The result of one check of <c>oml doctor</c>, as the silo program prints it.</summary>
internal sealed record NodeCheck(
    string Name,
    bool Passed,
    string Detail,
    double? ExamplesPerSecond = null,
    bool? IsWarning = null,
    double? CpuExamplesPerSecond = null,
    double? Difference = null,
    bool? IsInReport = null
)
{
    public string Status() =>
        this switch
        {
            { Passed: false } => "FAILED",
            { IsWarning: true } => "warning",
            _ => "ok",
        };
}
