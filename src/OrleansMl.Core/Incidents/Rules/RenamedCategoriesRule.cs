using OrleansMl.Core.Numerics;
using static OrleansMl.Core.Incidents.Rules.ColumnValues;

namespace OrleansMl.Core.Incidents.Rules;

/// <summary>
/// Finds categories that vanish while unknown ones take their place. A category that occurred in every period counts as gone if its absence
/// is significant in an exact binomial test. The test uses the smaller of its overall and its latest frequency, because renaming is sudden:
/// categories that fade out while others arrive are natural turnover.
/// </summary>
internal sealed class RenamedCategoriesRule : IChangeRule
{
    private const int MaxListed = 5;

    // With more values, a column holds names or identifiers, which come and go.
    private const int ManyCategories = 20;
    private const double MinRenamedOfMany = 0.5;

    public Incident? Find(ColumnChange change)
    {
        var column = change.Column;
        var history = change.History;
        var block = change.Block;
        if (!column.IsCategory || history.Distinct.Length <= 1)
            return null;

        var gone = Array.FindAll(history.SteadyCategories, code =>
            block.Shape[code] == 0
            && Math.Pow(
                1 - Math.Min(history.FractionOf(code), change.Previous.Shape[code]),
                change.Sorted.Length
            ) < TwoSampleTests.FalseAlarmRate
        );
        var lost = gone.Sum(code => history.FractionOf(code));
        var minLost = history.Distinct.Length > ManyCategories ? MinRenamedOfMany : MinRenamed;
        var unknown = block.Shape[column.Unknown] + block.Shape[column.Respelled];
        if (lost < minLost || unknown - change.Previous.Shape[column.Unknown] < lost / 2)
            return null;

        var names = string.Join(
            ", ",
            gone.Take(MaxListed).Select(code => $"'{column.Categories[code]}'")
        );
        var question =
            gone.Length == 1
                ? "no longer occurs: was it renamed?"
                : $"{(gone.Length > MaxListed ? "and others " : "")}no longer occur: were they renamed?";
        return change.ReportRenaming(
            unknown,
            $"{change.Name} has unknown categories in {Percent(unknown)} of the rows, and {names} {question}"
        );
    }
}
