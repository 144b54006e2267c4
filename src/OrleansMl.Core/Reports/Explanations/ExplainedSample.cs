using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Explanations;
using OrleansMl.Core.Explanations.Perturbation;
using OrleansMl.Core.Reports.Rows;

namespace OrleansMl.Core.Reports.Explanations;

/// <summary>The rows that the interpretability section works on: evaluated rows in random order, followed by background rows in random order.</summary>
internal sealed class ExplainedSample
{
    private const int BackgroundRows = 100;
    private const int MaxElements = 4_000_000;
    private const int BatchElements = 1_000_000;

    private readonly ReportContext _context;
    private readonly int _width;

    public ExplainedSample(ReportContext context)
    {
        _context = context;
        var elements = Math.Max(1, context.Features.Sum(ColumnRows.WidthOf));
        var limit = Math.Clamp(
            Math.Min(MaxElements / elements, context.PredictionBudget / 20),
            10,
            context.HasImageFiles ? BackgroundRows
                : context.IsFull ? 5_000
                : 1_000
        );
        Rows = Shuffle(context.Evaluated, limit, context.Seed);
        Background = Shuffle(context.Background, Math.Min(limit, BackgroundRows), context.Seed + 1);
        BatchRows = Math.Clamp(
            BatchElements / SessionModel.CostOfRow(context.Features, context.TokenColumns),
            1,
            context.Splitter.HasEncoders ? BackgroundRows : 4_096
        );

        // Photos take far less memory at the size that the model sees.
        var all = context.Model.Decode(ReportRows.Concat([Rows, Background]));
        Table = new FeatureTable(context.Version.Signature, context.Model.Encode(all));
        // Columns that were matched by position have names only in the dataset.
        Names =
            Table.Features.Count == context.Features.Count
                ? [.. context.Features.Select(column => column.Name)]
                : [.. Table.Features.Select(feature => feature.Name)];

        Predictions = context.Model.Predict(all);
        _width = WidthOf(Predictions);
        Served = Outputs(Predictions);
    }

    public ReportRows Rows { get; }

    public ReportRows Background { get; }

    public FeatureTable Table { get; }

    /// <summary>The name of each of the table's features.</summary>
    public IReadOnlyList<string> Names { get; }

    /// <summary>The predictions for all of the table's rows.</summary>
    public ReportPredictions Predictions { get; }

    /// <summary>For each of the table's rows: the class probabilities, or the predicted number.</summary>
    public double[][] Served { get; }

    /// <summary>The most rows to predict in one call.</summary>
    public int BatchRows { get; }

    /// <summary>Draws at most <paramref name="count"/> rows, so that the first ones are a random sample too.</summary>
    public static ReportRows Shuffle(ReportRows rows, int count, long seed) =>
        rows.Take(Draw(rows.Count, count, seed));

    /// <summary>Returns at most <paramref name="count"/> of the numbers below <paramref name="total"/>, in random order.</summary>
    public static int[] Draw(int total, int count, long seed) =>
        new PermutationSource(total, seed).Next()[..Math.Min(count, total)];

    /// <summary>Returns the problem of explaining the first rows against the first background rows.</summary>
    public ShapProblem Problem(int rows, int background, int? element) =>
        new(
            Table,
            [.. Enumerable.Range(0, Math.Min(rows, Rows.Count))],
            [.. Enumerable.Range(Rows.Count, Math.Min(background, Background.Count))],
            Served,
            _context.IsClassification,
            element
        );

    public double[][] Predict(IReadOnlyList<InferenceTensor> inputs) =>
        Outputs(_context.Model.Predict(inputs));

    private double[][] Outputs(ReportPredictions predictions) =>
        [
            .. predictions.Values.Select(
                (value, row) =>
                    _context.IsClassification
                        ?
                        [
                            .. Enumerable
                                .Range(0, _width)
                                .Select(i => predictions.ProbabilityOf(row, i)),
                        ]
                        : new[] { value }
            ),
        ];

    /// <summary>Counts the model's own classes, without labels that only the rows have.</summary>
    private int WidthOf(ReportPredictions predictions)
    {
        var known = Math.Max(2, _context.ModelClassCount);
        var width = predictions.ClassCount;
        while (
            width > known
            && Enumerable
                .Range(0, Table.Rows)
                .All(row => predictions.ProbabilityOf(row, width - 1) == 0)
        )
            width--;
        return width;
    }
}
