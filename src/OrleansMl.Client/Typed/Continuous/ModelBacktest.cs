using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Client.Typed.Lifecycle;
using OrleansMl.Client.Typed.Rules;
using OrleansMl.Client.Typed.Windows;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Backtests;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Work;
using static System.FormattableString;

namespace OrleansMl.Client.Typed.Continuous;

/// <summary>Uploads rows and the history of their windows under temporary names, and runs their backtest.</summary>
internal sealed class ModelBacktest<TRow, TLabel>(
    IClusterCalls cluster,
    ModelDefinition<TRow, TLabel> definition,
    BacktestOptions replay
)
{
    private const string Kind = "backtest";

    // The task has the name of its table.
    private readonly string _table = BacktestUploads.NewName(definition.Name);
    private readonly string _history = BacktestUploads.NewName(definition.Name);

    public async Task<BacktestResult> RunAsync(
        IAsyncEnumerable<TRow> rows,
        CancellationToken cancellationToken
    )
    {
        // Wrong options must fail before the query runs.
        CheckOptions();
        var training = definition.Rule is { } rule
            ? definition.Training with
            {
                Rule = row => Predict(rule, row),
            }
            : definition.Training;
        var joined = await JoinedViews.FindColumnsAsync(cluster, training.Yaml, cancellationToken);
        var columns = new TrainingColumns<TRow>(definition.Label, training, joined: joined);
        var windows = columns.Windows?.For(definition.Name);
        var document = WriteDocument(columns, windows);

        await UploadAsync(rows, columns, windows, cancellationToken);
        var result = await WaitAsync(document, cancellationToken);
        return result with { Notes = [.. columns.Warnings, .. result.Notes] };
    }

    // A rule that fails for a row could not have served it.
    private static string? Predict(ApplicationRule<TRow, TLabel> rule, TRow row)
    {
        var called = rule.Call(row);
        called.Error?.Throw();
        return called.Text;
    }

    private void CheckOptions()
    {
        var second = TimeSpan.FromSeconds(1);
        var problem = replay switch
        {
            _ when definition.Training.Kind is ModelKind.Auto =>
                $"Kind: a backtest cannot repeat the search of {ModelKind.Auto}. Choose another kind.",
            { Delay: not null } when definition.Training.KnownAt is not null =>
                "Expected either Training.KnownAt or Delay, not both.",
            { Delay: { Ticks: < 0 } delay } => Invariant(
                $"Delay: expected at least 0, got {delay}."
            ),
            { Period: { } period } when period < second => Invariant(
                $"Period: expected at least a second, got {period}."
            ),
            { Every: { } every } when every < second => Invariant(
                $"Every: expected at least a second, got {every}."
            ),
            _ => null,
        };
        if (problem is not null)
            throw new InvalidInputException(problem);
    }

    private string WriteDocument(TrainingColumns<TRow> columns, WindowEvents? windows)
    {
        var policy = definition.Policy;
        return TrainingDocument
            .Section(
                ("dataset", _table),
                (
                    "training",
                    TrainingDocument.ForTraining(definition.Name, _table, definition.Label, columns)
                ),
                (
                    "views",
                    windows is null ? null : new JsonArray([.. windows.Views.Select(DescribeView)])
                ),
                ("rule", definition.Rule is null ? null : RetrainingPolicy.RuleColumn),
                ("delay", Format(replay.Delay)),
                ("start", replay.Start is { } start ? Invariant($"{start:O}") : null),
                ("period", Format(replay.Period)),
                ("every", Format(replay.Every)),
                ("retrain", replay.Retrain),
                (
                    "wait",
                    Format(policy.WaitSeconds is { } wait ? TimeSpan.FromSeconds(wait) : null)
                ),
                ("default_outcome", policy.DefaultOutcome),
                ("min_outcomes", policy.MinOutcomes),
                ("interval", policy.Interval),
                ("calibrate", policy.Calibrate),
                (
                    "candidate_inputs",
                    new JsonArray([
                        .. policy.CandidateInputs!.Select(name => JsonValue.Create(name)),
                    ])
                )
            )!
            .ToJsonString();

        static string? Format(TimeSpan? span) =>
            span is { TotalSeconds: >= 1 } given ? TrainingDocument.Duration(given) : null;
    }

    // A live view also reads the predicted rows from a topic. Here they are all in the history.
    private JsonNode DescribeView((string Name, string Document) view)
    {
        var unsaved = JsonNode.Parse(view.Document)!.AsObject();
        unsaved.Remove("topic");
        unsaved["dataset"] = _history;
        return new JsonObject { ["name"] = view.Name, ["definition"] = unsaved };
    }

    private async Task UploadAsync(
        IAsyncEnumerable<TRow> rows,
        TrainingColumns<TRow> columns,
        WindowEvents? windows,
        CancellationToken cancellationToken
    )
    {
        await using var history = windows is null ? null : new WindowHistory(cluster, windows);
        await using var spool = new RowSpool();
        await spool.AddAsync(rows.Select(WriteAsync), cancellationToken);
        if (spool.IsEmpty)
            throw new OrleansMlException(
                HttpStatusCode.BadRequest,
                OrleansMlErrorCodes.InvalidInput,
                $"The model '{definition.Name}' cannot be backtested: expected rows, but the collection or query has none."
            );

        if (history is not null)
            await history.ImportAsync(_history, cancellationToken);
        await cluster.ImportOnceAsync(_table, spool, columns.Import, spool.Hash, cancellationToken);

        async ValueTask<ReadOnlyMemory<byte>> WriteAsync(TRow row, CancellationToken token)
        {
            var written = columns.Write(row);
            if (history is not null)
                await history.AddAsync(row!, token);
            return written;
        }
    }

    private async Task<BacktestResult> WaitAsync(
        string document,
        CancellationToken cancellationToken
    )
    {
        // The task deletes the uploads, so it is submitted even if the caller has just cancelled.
        await cluster.SubmitTaskAsync(Kind, _table, document, CancellationToken.None);
        try
        {
            var task = await cluster.WaitForTaskAsync(_table, cancellationToken);
            return task.Phase is WorkPhase.Succeeded
                ? JsonSerializer.Deserialize<BacktestResult>(task.Result!, ResponseJson.Options)!
                : throw new OrleansMlException(
                    HttpStatusCode.OK,
                    OrleansMlErrorCodes.TaskFailed,
                    $"The backtest of '{definition.Name}' ended as {task.Phase}. {task.Error}".TrimEnd()
                );
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            await cluster.CancelTaskAsync(_table, CancellationToken.None);
            throw;
        }
    }
}
