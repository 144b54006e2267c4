namespace OrleansMl.Core.Outcomes.Delays;

/// <summary>A label as a number: a regression's value, or 1 for one class and 0 for the others.</summary>
/// <param name="Class">Null for a regression.</param>
internal sealed record LabelMeasure(string? Class)
{
    public double Actual(Observation each) =>
        Class is null ? each.Label!.Value.Number!.Value
        : each.Label!.Value.Label == Class ? 1
        : 0;

    /// <summary>Returns what the served model expected; 0 for a row of a table.</summary>
    public double Expected(Observation each) =>
        Class is null ? each.Served?.Number ?? 0
        : each.Served?.Probabilities is { } classes ? classes.GetValueOrDefault(Class)
        : each.Served?.Label == Class ? 1
        : 0;

    public double Error(Observation each) => Actual(each) - Expected(each);
}
