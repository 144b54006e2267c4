using static OrleansMl.Core.Incidents.Rules.ColumnValues;

namespace OrleansMl.Core.Incidents.Rules;

/// <summary>Finds known categories that differ only in case or punctuation, in more rows than any block of the history and its sampling noise explain.</summary>
internal sealed class RespelledCategoriesRule : IChangeRule
{
    public Incident? Find(ColumnChange change)
    {
        var column = change.Column;
        if (!column.IsCategory)
            return null;

        var respelled = change.Block.Shape[column.Respelled];
        var usual = change.Limits.Blocks.Max(each => each.Shape[column.Respelled]);
        return respelled > usual + MinRenamed + change.Noise(0)
            ? change.ReportRenaming(
                change.Block.Shape[column.Unknown] + respelled,
                $"{change.Name} has known categories in another spelling in {Percent(respelled)} of the rows: did the case change?"
            )
            : null;
    }
}
