using static OrleansMl.Core.Incidents.Rules.ColumnValues;

namespace OrleansMl.Core.Incidents.Rules;

/// <summary>
/// Compares the fraction of missing values with the largest in any block of the history. It must be higher by a fixed margin plus three
/// binomial standard errors. A column that was mostly present and is now nearly absent is a certain fault.
/// </summary>
internal sealed class MissingValuesRule : IGapRule
{
    public Incident? Find(ColumnValues values)
    {
        var fraction = 1 - ((double)values.Sorted.Length / values.Rows);
        var usual = values.Limits.MaxMissing;
        var overall = 1 - ((double)values.History.Sorted.Length / values.History.Values.Length);
        var isLost =
            fraction >= LostFraction
            && overall < 0.5
            && usual < LostFraction
            && values.Rows >= IncidentDetector.MinRows;
        if (!isLost && fraction <= usual + MinIncrease + values.Noise(usual))
            return null;

        var text =
            $"{values.Name} is missing in {Percent(fraction)} of the rows, and was in at most {Percent(usual)} before";
        var replay = Replays.Replace(values.Index, fraction, double.NaN);
        return values.Report(IncidentCause.MissingValues, fraction, text, replay) with
        {
            IsCertain = isLost,
        };
    }
}
