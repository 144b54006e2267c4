using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Profiles;
using OrleansMl.Core.Incidents;

namespace OrleansMl.Core.Validation;

/// <summary>
/// Decides which statistical differences are anomalies. Data that changes over time differs from its past in most months, so there only an
/// incident counts. Data without any sign of time is expected to keep its distribution.
/// </summary>
internal sealed class DriftSeverity(
    DataExpectations expected,
    IReadOnlyList<CheckedColumn> columns,
    RowCounts rows,
    RowCounts before,
    IReadOnlyList<ColumnDistance> distances
)
{
    // With more values, a column holds names or identifiers, which come and go.
    private const int ManyValues = 20;
    private const double MovedOn = 0.3;

    /// <summary>Returns the anomalies, with the suspected fault in their text, and the columns that have merely drifted.</summary>
    /// <param name="reported">The columns that violate the schema or a written expectation.</param>
    public (List<DataAnomaly> Anomalies, List<string> Drifted) Apply(
        IReadOnlyList<DataAnomaly> differences,
        IReadOnlyCollection<string?> reported
    )
    {
        if (columns.Count == 0 || Math.Min(rows.Rows, before.Rows) == 0)
            return ([.. differences], []);

        var detector = new IncidentDetector(
            [.. columns.Select(column => column.Sampled)],
            before.Runs.ToColumns()
        );
        var hasTime = detector.IsOrdered || Enumerable.Range(0, columns.Count).Any(ShowsTime);
        List<Incident> incidents =
        [
            .. detector
                .CheckAppended(rows.Runs.ToColumns(), CoversOneDay())
                .Where(incident =>
                    incident.Columns.All(rows.IsCounted) && (hasTime || incident.IsCertain)
                )
                .Where(incident => !IsLeftTo(columns[incident.Columns[0]].Expected, incident)),
        ];

        List<DataAnomaly> anomalies = [];
        List<string> drifted = [];
        HashSet<Incident> explained = [];
        foreach (var difference in differences)
        {
            var index = columns
                .TakeWhile(column => column.Column.Name != difference.Column)
                .Count();
            var isWritten = IsWritten(difference, columns[index]);
            var blocks = isWritten || (!hasTime && IsUnusual(difference, columns[index]));
            if (incidents.Find(incident => Explains(incident, difference, index)) is { } incident)
            {
                explained.Add(incident);
                anomalies.Add(
                    Explain(difference, incident) with
                    {
                        Blocks = blocks || incident.IsCertain,
                    }
                );
            }
            else if (HasMistypedDates(index) && difference.Kind is AnomalyKind.Range)
                anomalies.Add(
                    difference with
                    {
                        Text = $"{difference.Text}. Were these dates mistyped?",
                        Blocks = true,
                    }
                );
            else if (
                !hasTime
                || isWritten
                || !columns[index].IsSingle
                || IsListed(difference)
                || IsExtreme(difference, index)
            )
                anomalies.Add(difference with { Blocks = blocks });
            else
                drifted.Add(difference.Column!);
        }

        anomalies.AddRange(
            incidents
                .Except(explained)
                .Select(ToAnomaly)
                .Where(anomaly => anomaly.Blocks || !reported.Contains(anomaly.Column))
        );
        return (anomalies, [.. drifted.Except(anomalies.Select(anomaly => anomaly.Column!))]);
    }

    /// <summary>Whether the document has its own limit for missing values, or allows the supposed placeholder.</summary>
    private static bool IsLeftTo(ColumnExpectation written, Incident incident) =>
        incident.Cause switch
        {
            IncidentCause.MissingValues => written.Missing is not null,
            IncidentCause.Placeholder => incident.Value < 0
                ? written.Least <= incident.Value
                : written.Most >= incident.Value,
            _ => false,
        };

    private static bool Explains(Incident incident, DataAnomaly difference, int index) =>
        incident.Columns.Contains(index)
        && (incident.Cause is IncidentCause.MissingValues)
            == (difference.Kind is AnomalyKind.MissingValues);

    /// <summary>Whether the document asks for this comparison: by its own distances, or by <c>strict</c>, which also holds the earlier range and values.</summary>
    private static bool IsWritten(DataAnomaly difference, CheckedColumn column) =>
        difference.Kind switch
        {
            // The comparison has recorded whether the exceeded limit is one that the document sets.
            AnomalyKind.Distribution => difference.Blocks,
            AnomalyKind.Relation => false,
            _ => column.Expected.Strict,
        };

    /// <summary>New categories, new identifiers and a few new extremes are normal even in data that does not drift.</summary>
    private static bool IsUnusual(DataAnomaly difference, CheckedColumn column) =>
        difference.Kind switch
        {
            AnomalyKind.UnknownValues or AnomalyKind.Range => false,
            AnomalyKind.Distribution => !ColumnNameHints.IsIdentifier(column.Column.Name)
                && !(column.IsCategory && column.Statistics.Values.Count > ManyValues),
            _ => true,
        };

    private bool IsListed(DataAnomaly difference) =>
        expected.Block.Contains(difference.Kind) || expected.Warn.Contains(difference.Kind);

    private bool IsExtreme(DataAnomaly difference, int index) =>
        difference.Kind is AnomalyKind.Range
        && rows.Far[index].Count > 0
        && !IsConstant(before.Sample, index);

    private bool HasMistypedDates(int index) =>
        columns[index].Column.Kind is ColumnKind.Date && 2 * rows.Far[index].Count < rows.Rows;

    private DataAnomaly Explain(DataAnomaly difference, Incident incident) =>
        incident.Cause switch
        {
            // A few placeholders hardly change a distribution, so the drift's text and examples would point at harmless rows.
            IncidentCause.Placeholder => ToAnomaly(incident) with
            {
                Kind = difference.Kind,
                Figure = difference.Figure,
                Limit = difference.Limit,
            },
            IncidentCause.LostRelation when difference.Kind is AnomalyKind.Relation => difference,
            IncidentCause.MissingValues => incident.IsCertain
                ? difference with
                {
                    Text = $"{difference.Text}. Was the column lost?",
                }
                : difference,
            _ => difference with { Text = $"{difference.Text}. {incident.Description}" },
        };

    private DataAnomaly ToAnomaly(Incident incident)
    {
        var index = incident.Columns[0];
        var sample = rows.Sample;
        return new DataAnomaly
        {
            Kind = incident.Cause switch
            {
                IncidentCause.MissingValues => AnomalyKind.MissingValues,
                IncidentCause.Placeholder => AnomalyKind.Range,
                IncidentCause.RenamedCategories or IncidentCause.NewCategories =>
                    AnomalyKind.UnknownValues,
                IncidentCause.Shifted or IncidentCause.LostRelation => AnomalyKind.Relation,
                _ => AnomalyKind.Distribution,
            },
            Column = columns[index].Column.Name,
            Text = incident.Description,
            Figure = incident.Fraction,
            Examples = sample.Show(
                index,
                Enumerable.Range(0, sample.Rows).Where(row => sample[index][row] == incident.Value)
            ),
            Blocks = incident.IsCertain,
        };
    }

    private bool ShowsTime(int index)
    {
        var column = columns[index];
        var name = column.Column.Name;
        var hasMoved = distances.Any(distance =>
            distance.Column == name && distance.LInfinity > MovedOn
        );
        var isClock =
            column.Column.Kind is ColumnKind.Date
            || ColumnNameHints.IsCalendar(name)
            || ColumnNameHints.IsIdentifier(name);

        // A column with one value in each file labels the file.
        var isLabel = IsConstant(before.Sample, index) && IsConstant(rows.Sample, index);
        return (hasMoved && (isClock || isLabel))
            || before.Sample.IsAutocorrelated(index)
            || rows.Sample.IsAutocorrelated(index);
    }

    // A value that is recorded once a day is constant in one day's rows.
    private bool CoversOneDay() =>
        Enumerable
            .Range(0, columns.Count)
            .Any(index =>
                columns[index].Column.Kind is ColumnKind.Date
                && rows.Sample.Sorted(index) is [var first, .., var last]
                && last - first < TimeSpan.MicrosecondsPerDay
            );

    private static bool IsConstant(RowSample sample, int index) =>
        sample.Present(index).Distinct().Take(2).Count() == 1;
}
