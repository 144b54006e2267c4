namespace OrleansMl.Benchmarks.Typed;

/// <summary>A row of any table of <c>peers/rule_tables.py</c>, with its numbers and categories by position.</summary>
public sealed record RuleRow<TLabel>
    where TLabel : struct
{
    public int Id { get; init; }
    public DateTime Time { get; init; }
    public double? N1 { get; init; }
    public double? N2 { get; init; }
    public double? N3 { get; init; }
    public double? N4 { get; init; }
    public double? N5 { get; init; }
    public double? N6 { get; init; }
    public double? N7 { get; init; }
    public double? N8 { get; init; }
    public string? C1 { get; init; }
    public string? C2 { get; init; }
    public string? C3 { get; init; }
    public string? C4 { get; init; }
    public string? C5 { get; init; }
    public TLabel Rule { get; init; }
    public TLabel Label { get; init; }
}
