using OrleansMl.Contracts.Training;
using OrleansMl.Core.Reports.Performance;
using OrleansMl.Core.Reports.Performance.Slices;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Metrics.Intervals;

namespace OrleansMl.Core.Reports.Tasks;

/// <summary>
/// Scores slices of a named task. Each row or query has the task's metric as its error. Flags are scored by their accuracy instead,
/// because a single row has no ROC AUC.
/// </summary>
internal sealed class TaskSlices : ISlicedScores
{
    private readonly TaskRows _task;
    private readonly MetricInfo _metric;
    private readonly int[][] _items;
    private readonly ItemColumns _columns;

    public TaskSlices(ReportContext context)
    {
        Context = context;
        _task = context.Task!;
        int[][] items =
        [
            .. AreQueries ? _task.Scores.Units() : Enumerable.Range(0, _task.Rows.Count).Chunk(1),
        ];
        _metric = ChooseMetric(items);

        // Items that do not define the metric, such as texts without entities, belong to no slice.
        var errors = Array.ConvertAll(items, item =>
            ErrorOf(Estimate(item, _metric)?.Value ?? double.NaN)
        );
        _items = [.. items.Where((_, item) => double.IsFinite(errors[item]))];
        _columns = new ItemColumns(_task.Rows, _items);
        Errors = Array.FindAll(errors, double.IsFinite);
        All = [.. Enumerable.Range(0, _items.Length)];
        Dependence = FindDependence();
    }

    public ReportContext Context { get; }

    public string Items => AreQueries ? "queries" : "rows";

    public int[] All { get; }

    public double[] Errors { get; }

    public RowDependence Dependence { get; }

    public string MainMetric => _metric.Name;

    public bool HasLabels => _task.HasLabels;

    private TaskEvaluator Evaluator => _task.Scores.Evaluator;

    private bool AreQueries => Evaluator.Unit is EvaluationUnit.Query;

    public double MainScore(IEnumerable<int> rows) =>
        Estimate(RowsOf(rows), _metric)?.Value ?? double.NaN;

    public ConfidenceInterval? MainInterval(int[] rows) =>
        Estimate(RowsOf(rows), _metric) is { } estimate && estimate.Margin() is { } margin
            ? new()
            {
                Low = Math.Max(_metric.Min, estimate.Value - margin),
                High = Math.Min(_metric.Max, estimate.Value + margin),
            }
            : null;

    public Dictionary<string, double> ScoreGroup(int[] rows)
    {
        var metrics = HasLabels ? Take(RowsOf(rows)).Compute() : [];
        metrics[MainMetric] = MainScore(rows);
        return metrics;
    }

    // A loss can be negative, and then has no meaningful ratio.
    public bool IsSevere(int[] rows) =>
        HasLabels
        && ErrorOf(MainScore(All.Except(rows))) is >= 0 and var others
        && ErrorOf(MainScore(rows)) >= WeakSlices.WarningRatio * others;

    public SliceSearch CreateSearch() => new([.. _columns.ForSlices(_task.Unsliced)]);

    public BinnedColumn? GroupBy(string column) => _columns.ForGroups(column);

    private MetricInfo ChooseMetric(int[][] items)
    {
        if (_task.FlagErrors is not null)
            return HasLabels
                ? new(MetricNames.Accuracy, "accuracy")
                : MetricCatalog.Named(MetricNames.AnomalyRate)!;

        return Evaluator.Deciding.FirstOrDefault(metric =>
            items.Any(item => Estimate(item, metric) is not null)
        ) ?? Evaluator.Primary;
    }

    private MetricEstimate? Estimate(int[] rows, MetricInfo metric)
    {
        if (_task.FlagErrors is not { } errors)
            return Evaluator.Estimate(Take(rows).Sums, metric.Name);

        var values = Array.ConvertAll(rows, row =>
            Convert.ToDouble(HasLabels ? !errors[row] : errors[row])
        );
        return new(values.Average(), Variance.OfMean(values)?.Value, values.Length);
    }

    private double ErrorOf(double score) => _metric.IsLowerBetter || !HasLabels ? score : 1 - score;

    private int[] RowsOf(IEnumerable<int> items) => [.. items.SelectMany(item => _items[item])];

    private UnitScores Take(int[] rows) =>
        new(Evaluator, rows.Select(row => _task.Scores.Rows[row]));

    private RowDependence FindDependence()
    {
        if (Evaluator.Unit is EvaluationUnit.Row)
            return ScoredRows.FindDependence(Context, _task.Rows.Take(RowsOf(All)));
        if (AreQueries)
            return RowDependence.None;

        // A forecast's rows name their window. With whole series as units, no single series could be weak.
        var units = Array.ConvertAll(_items, item => _task.Scores.Rows[item[0]].Unit ?? "");
        var numbers = units
            .Distinct()
            .Index()
            .ToDictionary(unit => unit.Item, unit => (double)unit.Index);
        return new() { Groups = Array.ConvertAll(units, unit => numbers[unit]) };
    }
}
