using OrleansMl.Core.Datasets.Outcomes;
using OrleansMl.Core.Training;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Increments.Rows;

/// <summary>Adds the open rows to the rows of an update, and marks those that the start version has learned while they were open.</summary>
internal static class OpenRowSelector
{
    /// <summary>Appends open rows as the newest. An implied class is several rows whose weights add up to 1, so ages count weights.</summary>
    public static RefitRows Append(RefitRows rows, List<(ScannedRow Row, double Weight)> open)
    {
        if (open.Count == 0)
            return rows;

        var ages = new int[open.Count];
        var newer = 0.0;
        for (var i = open.Count - 1; i >= 0; i--)
        {
            ages[i] = (int)newer;
            newer += Math.Min(1, open[i].Weight);
        }

        var span = (int)Math.Ceiling(newer);
        return rows with
        {
            Rows = [.. rows.Rows, .. open.Select(each => each.Row)],
            Roles = [.. rows.Roles, .. open.Select(_ => RowRoles.Open)],
            Ages = [.. rows.Ages.Select(age => age + span), .. ages],
            OpenWeights = [.. open.Select(each => each.Weight)],
            OpenPeriods = newer / rows.PeriodRows,
        };
    }

    /// <summary>Marks the new and open rows that are not later than the start version's open rows. A row without a time may be one of those.</summary>
    /// <param name="until">The time of the newest of those.</param>
    public static RefitRows MarkPreviewed(
        RefitRows rows,
        double until,
        BlockReader reader,
        TrainingJob job
    )
    {
        Dictionary<long, double> times = [];
        if (job.Dataset.Schema.Any(column => column.Name == OutcomeSource.TimeColumn))
        {
            var added = Array.ConvertAll(rows.With(RowRoles.New), row => rows.Rows[row].Position);
            foreach (var (first, batch) in reader.Read(added, [OutcomeSource.TimeColumn]))
            {
                for (var row = 0; row < batch.Rows; row++)
                    times[first + row] = TableColumnWriter.TimeKey(batch.Columns[0], row);
            }
        }

        RowRoles[] roles = [.. rows.Roles];
        foreach (var row in rows.With(RowRoles.New | RowRoles.Open))
        {
            var time = roles[row].HasFlag(RowRoles.Open)
                ? rows.Rows[row].Time
                : times.GetValueOrDefault(rows.Rows[row].Position, double.NegativeInfinity);
            if (time <= until)
                roles[row] |= RowRoles.Previewed;
        }
        return rows with { Roles = roles };
    }
}
