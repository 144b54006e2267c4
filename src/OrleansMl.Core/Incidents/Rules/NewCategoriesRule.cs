using static OrleansMl.Core.Incidents.Rules.ColumnValues;

namespace OrleansMl.Core.Incidents.Rules;

/// <summary>
/// Finds a surge of unknown categories. The history has none by definition, so its rare categories stand in for them, as in the Good-Turing
/// estimate of unseen mass. The fraction of both together is compared with the largest in any earlier block.
/// </summary>
internal sealed class NewCategoriesRule : IChangeRule
{
    private const double MinFactor = 1.5;

    public Incident? Find(ColumnChange change)
    {
        var column = change.Column;
        if (!column.IsCategory || change.History.Distinct.Length == 1)
            return null;

        var usual = Math.Max(Unusual(change.Previous), change.Limits.Blocks.Max(Unusual));
        var fraction = Unusual(change.Block);
        if (fraction <= (MinFactor * usual) + MinIncrease + change.Noise(usual))
            return null;

        var text =
            $"{change.Name} has unknown or rare categories in {Percent(fraction)} of the rows, and had them in at most {Percent(usual)} before";
        var replay = Replays.Replace(change.Index, fraction - usual, column.Unknown);
        return change.Report(IncidentCause.NewCategories, fraction, text, replay);

        double Unusual(BlockSummary each) => each.Shape.Skip(column.Rare).Sum();
    }
}
