using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Labeling;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Features;
using OrleansMl.Core.Operations;
using OrleansMl.Labeling.Documents;
using OrleansMl.Labeling.Models;
using OrleansMl.Labeling.Votes;

namespace OrleansMl.Labeling.Tasks;

/// <summary>Analyzes how a labeling's functions vote, and finds example rows.</summary>
public sealed class LabelingAnalyzer(HumanLabelReader humans, LabelingRowReader reader)
{
    // The analysis is a task's result, which is stored in a grain and sent in messages.
    private const int MaxExamples = 500;
    private const int MaxExampleColumns = 3;
    private const int MaxValueLength = 160;

    /// <summary>Analyzes votes.</summary>
    /// <param name="resolved">The labeling.</param>
    /// <param name="votes">The votes of its functions.</param>
    /// <param name="examples">The number of example rows per function.</param>
    /// <param name="function">The only function that gets examples; null for all.</param>
    public async Task<LabelingAnalysis> AnalyzeAsync(
        ResolvedLabeling resolved,
        IReadOnlyList<FunctionVotes> votes,
        int examples,
        string? function,
        CancellationToken cancellationToken
    )
    {
        var human = await humans.ReadAsync(resolved, cancellationToken);
        var perFunction = function is null
            ? Math.Min(examples, MaxExamples / Math.Max(1, votes.Count))
            : examples;
        var analysis = await DedicatedThread.RunAsync(
            () =>
                Measure(
                    resolved,
                    votes,
                    human,
                    name => function is null || name == function ? perFunction : 0,
                    cancellationToken
                ),
            cancellationToken
        );

        List<string> notes =
        [
            .. VoteNotes.Of(resolved, votes),
            .. DescribeAccuracy(analysis, resolved.Labeling.Classes.Count),
            .. human.Notes,
        ];
        if (perFunction < examples)
            notes.Add(
                $"At most {MaxExamples} example rows are shown across all labeling functions. Select a single function to see more of its examples."
            );

        return analysis with
        {
            Functions = await AddValuesAsync(resolved, analysis.Functions, cancellationToken),
            Notes = notes,
        };
    }

    /// <exception cref="InvalidInputException">The labeling has no function of this name.</exception>
    internal static void RequireFunction(ResolvedLabeling resolved, string? function)
    {
        List<string> names = [.. resolved.Labeling.Functions.Select(each => each.Name)];
        if (function is not null && !names.Contains(function))
            throw new InvalidInputException(
                $"The labeling {resolved.Id} has no function '{function}'{NearestName.Hint(function, names)}"
            );
    }

    private static LabelingAnalysis Measure(
        ResolvedLabeling resolved,
        IReadOnlyList<FunctionVotes> votes,
        HumanLabels human,
        Func<string, int> examples,
        CancellationToken cancellationToken
    )
    {
        var matrix = new VoteMatrix(
            human.Labels.Length,
            resolved.Labeling.Classes.Count,
            [.. votes.Select(each => each.Votes)]
        );
        var correlated =
            votes.Count < 2 ? [] : LabelModelSelection.FindCorrelated(matrix, cancellationToken);
        var statistics = new VoteStatistics(
            matrix.Columns,
            human.Labels,
            human.Splits,
            resolved.Labeling.Classes
        );
        return new LabelingAnalysis
        {
            Labeling = resolved.Id,
            Dataset = resolved.Dataset.Id,
            Rows = resolved.Dataset.Rows,
            CoveredRows = statistics.CoveredRows,
            LabeledRows = human.Labels.Count(label => label >= 0),
            Functions =
            [
                .. votes.Select(each =>
                    statistics.Analyze(each.Function, each.Votes, examples(each.Function.Name))
                ),
            ],
            Correlated = LabelModelText.Describe(correlated, resolved.Labeling),
            Computed = VoteNotes.Computed(votes),
        };
    }

    private static IEnumerable<string> DescribeAccuracy(LabelingAnalysis analysis, int classes)
    {
        if (analysis is { LabeledRows: 0, Functions.Count: > 0 })
            yield return "Accuracy is unknown because no row has a label from people. Label some rows in the console, or set known_labels.";

        var poor = analysis
            .Functions.Where(function => function.AccuracyInterval?.High < 1.0 / classes)
            .ToList();
        if (poor.Count > 0)
            yield return $"Functions that are less accurate than a random guess: {VoteNotes.List(poor.Select(function => function.Name))}. Check which class they vote for.";
    }

    private async Task<IReadOnlyList<FunctionAnalysis>> AddValuesAsync(
        ResolvedLabeling resolved,
        IReadOnlyList<FunctionAnalysis> functions,
        CancellationToken cancellationToken
    )
    {
        var values = functions
            .SelectMany(function => function.Examples)
            .Select(example => example.Row)
            .Distinct()
            .ToDictionary(row => row, _ => new Dictionary<string, string?>());
        if (values.Count == 0)
            return functions;

        var shown = ChooseColumns(resolved);
        List<DatasetColumn> columns =
        [
            .. shown.SelectMany(each => each).DistinctBy(column => column.Name),
        ];
        await reader.ScanAsync(
            resolved.Dataset,
            columns,
            (batch, first) =>
            {
                foreach (
                    var (row, found) in values.Where(each =>
                        each.Key >= first && each.Key < first + batch.Rows
                    )
                )
                {
                    foreach (var (column, cells) in columns.Zip(batch.Columns))
                        found[column.Name] = Shorten(RowId.TextOf(column, cells, (int)row - first));
                }
            },
            cancellationToken
        );

        return
        [
            .. functions.Zip(shown, (function, own) =>
                function with
                {
                    Examples =
                    [
                        .. function.Examples.Select(example =>
                            example with
                            {
                                Values = own.ToDictionary(
                                    column => column.Name,
                                    column => values[example.Row][column.Name]
                                ),
                            }
                        ),
                    ],
                }
            ),
        ];
    }

    /// <summary>Chooses each function's columns for examples: those that it reads, then the dataset's other text columns.</summary>
    private static List<List<DatasetColumn>> ChooseColumns(ResolvedLabeling resolved)
    {
        var leftOut = LabelingColumns.LeftOut(resolved.Labeling).ToHashSet();
        var texts = resolved
            .Dataset.Schema.Where(column => column.Kind is ColumnKind.Text)
            .ToList();
        return
        [
            .. resolved.Functions.Select(function =>
                function
                    .Columns.Concat(texts)
                    .Where(column =>
                        FeatureColumns.Holds(column.Kind) && !leftOut.Contains(column.Name)
                    )
                    .DistinctBy(column => column.Name)
                    .Take(MaxExampleColumns)
                    .ToList()
            ),
        ];
    }

    private static string? Shorten(string? value)
    {
        if (value is not { Length: > MaxValueLength })
            return value;

        var length = char.IsHighSurrogate(value[MaxValueLength - 1])
            ? MaxValueLength - 1
            : MaxValueLength;
        return $"{value[..length]}...";
    }
}
