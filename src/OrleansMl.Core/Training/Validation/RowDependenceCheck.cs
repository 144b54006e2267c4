using System.Text.RegularExpressions;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Outcomes;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Validation;

/// <summary>Finds date and entity columns that make a random split misleading. It reads the dataset once, on first use, and blocks.</summary>
public sealed partial class RowDependenceCheck
{
    private const int MaxColumns = 8;
    private const int MinEntities = 10;
    private const int MinCodes = 30;
    private const int Window = 20;
    private const double MinTimeCorrelation = 0.1;
    private const double MinEntityCorrelation = 0.4;

    private static readonly HashSet<string> EntityWords =
    [
        "id",
        "uuid",
        "guid",
        "account",
        "client",
        "customer",
        "device",
        "employee",
        "household",
        "member",
        "participant",
        "patient",
        "person",
        "session",
        "speaker",
        "student",
        "subject",
        "user",
    ];

    /// <summary>Dates written as digits and Unix times are larger, whereas durations and days of the week are smaller.</summary>
    private const double EarliestDigits = 1900_01_01;

    private static readonly HashSet<string> TimeWords =
    [
        "date",
        "datetime",
        "day",
        "time",
        "timestamp",
        "ts",
        "at",
        "epoch",
    ];

    private readonly DatasetManifest _dataset;
    private readonly List<HeadPlan> _heads;
    private readonly List<string> _dates;
    private readonly List<string> _entities;
    private readonly List<string> _series;
    private readonly Lazy<DependenceSample> _sample;

    /// <summary>Prepares the check.</summary>
    /// <param name="model">The model, for its targets.</param>
    /// <param name="knownAt">The column that says when each label was known, or null.</param>
    /// <param name="read">Reads the named columns of all rows.</param>
    public RowDependenceCheck(
        ModelPlan model,
        DatasetManifest dataset,
        string? knownAt,
        Func<IReadOnlyList<string>, IEnumerable<DatasetBatch>> read
    )
    {
        ArgumentNullException.ThrowIfNull(model);
        ArgumentNullException.ThrowIfNull(dataset);
        _dataset = dataset;
        _heads =
        [
            .. model
                .Heads.Where(head => head.HasTarget() && head.Shape.Count == 0)
                .DistinctBy(head => head.Column)
                .Take(MaxColumns),
        ];

        // A label's delay may depend on its value, so the time of its arrival must never order the rows.
        var columns = dataset
            .Schema.Where(column =>
                column.Feature is null
                && column.Name != knownAt
                && column.Name != OutcomeSource.KnownAtColumn
                && model.Heads.All(head => head.Column != column.Name)
            )
            .ToList();
        _dates = Names(columns.Where(column => IsTime(column) && IsMostlyPresent(column)));
        _entities = Names(columns.Where(IsEntity));
        _series =
        [
            .. _entities.Union(Names(columns.Where(column => column.Kind is ColumnKind.Text))),
        ];
        _sample = new Lazy<DependenceSample>(() =>
            new DependenceSample(
                dataset,
                [
                    .. _dates,
                    .. _heads
                        .Where(head => head.Type is FeatureType.Number)
                        .Select(head => head.Column),
                ],
                [.. _dates.Count > 0 ? _series : _entities, .. _heads.Select(head => head.Column)],
                read
            )
        );

        static List<string> Names(IEnumerable<DatasetColumn> columns) =>
            [.. columns.Take(MaxColumns).Select(column => column.Name)];
    }

    /// <summary>Returns the date column along which a target is most autocorrelated; null if there is none.</summary>
    public DependentColumn? FindTime() => Strongest(_dates, Autocorrelation, MinTimeCorrelation);

    /// <summary>Returns the identifier column whose repeated values best predict a target; null if there is none.</summary>
    public DependentColumn? FindGroup() =>
        Strongest(_entities, EntityCorrelation, MinEntityCorrelation);

    private DependentColumn? Strongest(
        List<string> columns,
        Func<string, HeadPlan, double> measure,
        double minimum
    ) =>
        columns
            .SelectMany(column =>
                _heads.Select(head => new DependentColumn(
                    column,
                    head.Column,
                    measure(column, head)
                ))
            )
            .Where(found => found.Correlation >= minimum)
            .MaxBy(found => found.Correlation);

    private double Autocorrelation(string date, HeadPlan head)
    {
        var sample = _sample.Value;
        var times = sample[date];
        int[] rows = [.. sample.RowsWith(date, head.Column).OrderBy(row => times[row])];
        // In panel data every store or sensor is a series of its own, and neighbors in time belong to different ones.
        var panels = _series.Select(column => Partition(rows, sample[column])).ToList();

        var strongest = 0.0;
        foreach (var values in sample.Encode(head, rows))
        foreach (var window in (int[])[1, Window])
        {
            strongest = Math.Max(strongest, LaggedCorrelation.Of([rows], values, times, window));
            foreach (var panel in panels)
                strongest = Math.Max(
                    strongest,
                    LaggedCorrelation.Of(panel, values, times, window, centersSeries: true)
                );
        }
        return strongest;
    }

    private double EntityCorrelation(string column, HeadPlan head)
    {
        var sample = _sample.Value;
        int[] rows = [.. sample.RowsWith(column, head.Column)];
        var entities = Partition(rows, sample[column]);
        // A few repeats among unique IDs hardly affect a score.
        if (entities.Count < MinEntities || entities.Count > 0.9 * rows.Length)
            return 0;

        return sample
            .Encode(head, rows)
            .Select(values => LaggedCorrelation.Of(entities, values, times: null, Window))
            .DefaultIfEmpty()
            .Max();
    }

    /// <summary>Large amounts look like Unix times, so a column of numbers must also be named like a time.</summary>
    private bool IsTime(DatasetColumn column) =>
        column.Kind is ColumnKind.Date
        || (
            column.Kind is ColumnKind.Integer or ColumnKind.Number
            && ColumnChooser.Words(column.Name).Any(TimeWords.Contains)
            && StatisticsOf(column).Min(statistics => statistics.Minimum) is >= EarliestDigits
        );

    /// <summary>A date that many rows lack, such as a cancellation date, cannot order the table.</summary>
    private bool IsMostlyPresent(DatasetColumn column) =>
        StatisticsOf(column).Sum(statistics => statistics.Missing) <= 0.2 * _dataset.Rows;

    private IEnumerable<ColumnStatistics> StatisticsOf(DatasetColumn column) =>
        _dataset
            .Statistics.SelectMany(split => split.Columns)
            .Where(statistics => statistics.Column == column.Name);

    private static List<int[]> Partition(int[] rows, double[] codes) =>
        [.. rows.GroupBy(row => codes[row]).Select(group => group.ToArray())];

    /// <summary>
    /// Goes by the name, or by values such as <c>C00412</c>. The data alone cannot distinguish a customer, who will be
    /// new at prediction time, from a city, which will not.
    /// </summary>
    private bool IsEntity(DatasetColumn column)
    {
        if (column.Kind is not (ColumnKind.Text or ColumnKind.Integer))
            return false;
        if (
            ColumnChooser.Words(column.Name).LastOrDefault() is { } word
            && EntityWords.Contains(word)
        )
            return true;

        var values = StatisticsOf(column).FirstOrDefault()?.Values;
        if (
            values is not { Count: >= MinCodes }
            || !values.All(value => Code().IsMatch(value.Value))
        )
            return false;
        // Postal codes can have the same form.
        return values.DistinctBy(value => value.Value[0]).Count() == 1
            && !column.Name.Contains("zip", StringComparison.OrdinalIgnoreCase);
    }

    [GeneratedRegex(@"^\p{L}+[-_ ]?[0-9]+$")]
    private static partial Regex Code();
}
