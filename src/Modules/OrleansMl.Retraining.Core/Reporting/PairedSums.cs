using OrleansMl.Core.Outcomes.Races;

namespace OrleansMl.Retraining.Core.Reporting;

/// <summary>Sums a figure of the served predictions and of a baseline over the rows for which both are known, without discounting any.</summary>
internal sealed class PairedSums
{
    private long _rows;
    private double _weight;
    private double _served;
    private double _rival;
    private double _squares;

    public void Add(double served, double rival, double weight)
    {
        var difference = weight * (served - rival);
        if (double.IsNaN(difference))
            return;

        _rows++;
        _weight += weight;
        _served += weight * served;
        _rival += weight * rival;
        _squares += difference * difference;
    }

    /// <summary>Returns the sums; null if there is no row.</summary>
    public RaceTally? ToTally() =>
        _rows == 0
            ? null
            : new()
            {
                Rows = _rows,
                RecentRows = _rows,
                Weight = _weight,
                Served = _served,
                Rival = _rival,
                Squares = _squares,
            };
}
