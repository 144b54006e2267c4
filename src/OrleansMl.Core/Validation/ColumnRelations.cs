using System.Numerics.Tensors;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Validation;

/// <summary>
/// Finds columns that lost their correlation with the others. This detects shifted or shuffled values, which leave a column's own distribution
/// unchanged.
/// </summary>
internal sealed class ColumnRelations(
    IReadOnlyList<CheckedColumn> columns,
    RowSample rows,
    RowSample before
)
{
    private const int MinRows = 20;
    private const int MaxListed = 5;

    // The ridge penalty, in units of rows. It grows with the feature count to limit spurious fits.
    private const double MinRidge = 5;
    private const double RidgePerFeature = 0.3;

    // The cost is quadratic in the feature count, so wider tables are processed in groups.
    private const int MaxFeatures = 400;

    private const double MinKeptVariance = 0.5;

    /// <summary>Finds the columns that have lost their relation to the others.</summary>
    /// <param name="sound">The columns without any other anomaly.</param>
    /// <param name="drifted">Columns that have changed. Drift alone can weaken a relation, so only its complete loss counts for them.</param>
    public IEnumerable<DataAnomaly> Compare(IReadOnlyList<int> sound, IReadOnlyList<int> drifted)
    {
        if (Math.Min(rows.Rows, before.Rows) < MinRows)
            return [];

        var found = Find(sound, hasDrift: false).Take(MaxListed).ToList();
        if (drifted.Count == 0)
            return found;

        var remaining = sound
            .Concat(drifted)
            .ExceptBy(found.Select(anomaly => anomaly.Column), place => columns[place].Column.Name);
        return found.Concat(Find([.. remaining.Order()], hasDrift: true)).Take(MaxListed);
    }

    /// <summary>Whether a column still varies about as much as before. Correlations vanish in a narrow range, such as one month's temperatures.</summary>
    public bool KeepsSpread(int place)
    {
        var column = ColumnFeatures.Of(place, columns[place], rows, before);
        return Variance(before.Rows..) >= MinKeptVariance * Variance(..before.Rows);

        double Variance(Range range) =>
            column
                .Values.Take(column.Told)
                .Sum(aspect => Math.Pow(TensorPrimitives.StdDev<double>(aspect.AsSpan(range)), 2));
    }

    private IEnumerable<DataAnomaly> Find(IReadOnlyList<int> places, bool hasDrift) =>
        Parts(places)
            .SelectMany(part =>
                Compare(part, TwoSampleTests.FalseAlarmRate / places.Count, hasDrift)
            );

    private IEnumerable<List<ColumnFeatures>> Parts(IReadOnlyList<int> places)
    {
        List<ColumnFeatures> part = [];
        foreach (var place in places)
        {
            if (ColumnFeatures.Of(place, columns[place], rows, before) is { Told: > 0 } column)
                part.Add(column);
            if (part.Sum(one => one.Values.Count) < MaxFeatures)
                continue;
            yield return part;
            part = [];
        }
        yield return part;
    }

    private IEnumerable<DataAnomaly> Compare(List<ColumnFeatures> part, double alarm, bool hasDrift)
    {
        // The worst column may explain the losses of others, so remove it and test again.
        while (part.Count > 1)
        {
            var ridge = MinRidge + (RidgePerFeature * part.Sum(column => column.Values.Count));
            List<(ColumnFeatures Column, double[][] Said)> all =
            [
                .. part.Zip(MutualRegression.Predict(part, before.Rows, ridge)),
            ];
            var lost = all.Select(one =>
                    LostRelation.Find(one.Column, one.Said[..one.Column.Told], before.Rows, alarm)
                )
                .Where(one =>
                    !hasDrift || (one is { IsComplete: true } && IsUnordered(one.Column.Column))
                )
                .MaxBy(one => one?.Loss);
            var unexpected = all.SelectMany(one =>
                    UnexpectedMissingValues.Find(one.Column, one.Said, before.Rows)
                )
                .MinBy(one => one.ByChance);
            if (lost is not null)
            {
                part.Remove(lost.Column);
                yield return ToAnomaly(
                    lost,
                    part.MaxBy(other => CorrelationDrop(lost.Column, other))!
                );
            }
            else if (!hasDrift && unexpected?.ByChance < alarm)
            {
                part.Remove(unexpected.Column);
                yield return ToAnomaly(unexpected);
            }
            else
                yield break;
        }
    }

    // Two time series can move together for months and then diverge. Shuffled values, unlike a time series, are not autocorrelated.
    private bool IsUnordered(int place) => !rows.IsAutocorrelated(place);

    /// <summary>Measures the drop in correlation between two columns.</summary>
    private double CorrelationDrop(ColumnFeatures one, ColumnFeatures other) =>
        (
            from a in one.Values.Take(one.Told)
            from b in other.Values.Take(other.Told)
            let was = TensorPrimitives.Dot<double>(a.AsSpan(..before.Rows), b.AsSpan(..before.Rows))
                / before.Rows
            let now = TensorPrimitives.Dot<double>(a.AsSpan(before.Rows), b.AsSpan(before.Rows))
                / rows.Rows
            select was * (was - now)
        ).Max();

    private DataAnomaly ToAnomaly(UnexpectedMissingValues unexpected)
    {
        var name = columns[unexpected.Column.Column].Column.Name;
        return new DataAnomaly
        {
            Kind = AnomalyKind.Relation,
            Column = name,
            Text =
                $"'{name}' {unexpected.What} in {unexpected.Share * 100:0.#} % of the rows (previously {unexpected.ShareBefore * 100:0.#} %). Judging by the other columns, these rows should have a different value. Were values lost?",
            Figure = unexpected.Share,
            Limit = unexpected.ShareBefore,
            Examples = rows.Show(
                unexpected.Column.Column,
                Enumerable
                    .Range(0, rows.Rows)
                    .Where(row => unexpected.Now[row] > 0)
                    .OrderByDescending(row => unexpected.Now[row])
            ),
        };
    }

    private DataAnomaly ToAnomaly(LostRelation lost, ColumnFeatures other)
    {
        var name = columns[lost.Column.Column].Column.Name;
        var cause = lost.Moved switch
        {
            > 0 =>
                "Each value seems to belong to the row above. Was the column shifted down by one row?",
            < 0 =>
                "Each value seems to belong to the row below. Was the column shifted up by one row?",
            _ => "Were its values assigned to the wrong rows?",
        };
        var influences = lost.Now.Influences(lost.Before.Correlation);
        return new DataAnomaly
        {
            Kind = AnomalyKind.Relation,
            Column = name,
            Text =
                $"'{name}' has become less correlated with '{columns[other.Column].Column.Name}' and the other columns (correlation {lost.Now.Correlation:0.00}, previously {lost.Before.Correlation:0.00}). {cause}",
            Figure = lost.Now.Correlation,
            Limit = lost.Before.Correlation,
            Examples = rows.Show(
                lost.Column.Column,
                Enumerable.Range(0, rows.Rows).OrderBy(row => influences[row])
            ),
        };
    }
}
