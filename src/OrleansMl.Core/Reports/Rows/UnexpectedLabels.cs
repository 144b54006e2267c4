namespace OrleansMl.Core.Reports.Rows;

/// <summary>The few evaluated rows whose label is neither class of a binary model. With them, the report would treat the model as multiclass.</summary>
/// <param name="Labels">Their labels.</param>
/// <param name="Rows">Their number.</param>
/// <param name="Total">The number of labeled rows, including these.</param>
internal sealed record UnexpectedLabels(IReadOnlyList<string> Labels, int Rows, int Total)
{
    // Leaving out more rows than this would hide too many errors.
    private const double MaxFraction = 0.05;

    /// <summary>Removes rows with other labels from all samples of a binary model, if the evaluated sample has few of them.</summary>
    /// <param name="reader">The reader that labeled the samples.</param>
    /// <param name="samples">The samples, the evaluated one first.</param>
    /// <returns>What was removed from the evaluated sample; null if nothing was.</returns>
    public static UnexpectedLabels? Remove(OutputReader reader, List<ReportRows> samples)
    {
        if (reader.ModelClassCount != 2 || reader.Classes.Count == 2)
            return null;

        var total = samples[0].Count;
        var unexpected = Array.FindAll(samples[0].Targets, target => target >= 2);
        if (unexpected.Length == total || unexpected.Length > Math.Max(1, MaxFraction * total))
            return null;

        string[] labels = [.. unexpected.Distinct().Select(target => reader.Classes[(int)target])];
        for (var i = 0; i < samples.Count; i++)
        {
            var rows = samples[i];
            int[] kept = [.. Enumerable.Range(0, rows.Count).Where(row => rows.Targets[row] < 2)];
            if (kept.Length < rows.Count)
                samples[i] = rows.Take(kept);
        }
        reader.ForgetOtherLabels();
        return unexpected.Length == 0 ? null : new(labels, unexpected.Length, total);
    }
}
