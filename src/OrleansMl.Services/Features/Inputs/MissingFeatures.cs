using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Services.Features.Inputs;

/// <summary>Counts the rows that lack feature values.</summary>
internal static class MissingFeatures
{
    /// <summary>Returns a summary that holds only these counts.</summary>
    /// <param name="rows">The number of rows.</param>
    /// <param name="features">Each feature column, with a test of whether a row lacks its value.</param>
    public static FeatureJoinSummary Count(
        int rows,
        IEnumerable<(string Column, Func<int, bool> IsMissing)> features
    )
    {
        var lacksAny = new bool[rows];
        Dictionary<string, long> byFeature = [];
        foreach (var (column, isMissing) in features)
        {
            var count = 0;
            for (var row = 0; row < rows; row++)
            {
                if (!isMissing(row))
                    continue;
                lacksAny[row] = true;
                count++;
            }
            if (count > 0)
                byFeature[column] = count;
        }
        return new FeatureJoinSummary
        {
            MissingRows = lacksAny.AsSpan().Count(true),
            MissingByFeature = byFeature,
        };
    }
}
