using OrleansMl.Core.Incidents;
using OrleansMl.Core.Incidents.Rules;

namespace OrleansMl.Core.Tests.Incidents;

/// <summary>A column's history, the live blocks that follow it, and what a rule should say about the last of them.</summary>
/// <param name="History">Draws a value of the history, given its row.</param>
/// <param name="Blocks">Each draws a value of one block, given its row.</param>
internal sealed record ColumnRuleCase(
    Type Rule,
    string Title,
    SampledColumn Column,
    Func<Random, int, double> History,
    IReadOnlyList<Func<Random, int, double>> Blocks
)
{
    public const int HistoryRows = 4_000;
    private const int BlockRows = 400;

    public string Name => $"{Rule.Name}: {Title}";

    /// <summary>The expected cause; null if the last block is sound.</summary>
    public IncidentCause? Cause { get; private init; }

    /// <summary>A part of the expected description, which tells rules with the same cause apart.</summary>
    public string Phrase { get; private init; } = "";

    public ColumnRuleCase Finds(IncidentCause cause, string phrase) =>
        this with
        {
            Cause = cause,
            Phrase = phrase,
        };

    /// <summary>Returns the incidents of the last block.</summary>
    public IReadOnlyList<Incident> Check(ColumnRules rules)
    {
        var random = new Random(1);
        var detector = new IncidentDetector([Column], [Draw(History, HistoryRows)])
        {
            Rules = rules,
        };
        BlockFindings? findings = null;
        foreach (var block in Blocks)
            findings = detector.Check(
                [Draw(block, BlockRows)],
                findings?.Remember(findings.Incidents)
            );
        return findings!.Incidents;

        double[] Draw(Func<Random, int, double> value, int rows) =>
            [.. Enumerable.Range(0, rows).Select(row => value(random, row))];
    }
}
