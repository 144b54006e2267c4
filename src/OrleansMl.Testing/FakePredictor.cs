using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Net;
using System.Runtime.CompilerServices;
using OrleansMl.Client;
using OrleansMl.Client.Rows;
using OrleansMl.Client.Typed;
using OrleansMl.Client.Typed.Continuous;
using OrleansMl.Client.Typed.Explanations;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Serving.Traffic;
using static OrleansMl.Testing.FakeCalls;

namespace OrleansMl.Testing;

/// <summary>A model that computes its predictions with a function, and records its calls. It rejects the rows and IDs that a real model rejects. Thread-safe.</summary>
/// <param name="predict">Returns a row's label. It may throw to simulate an outage.</param>
/// <param name="probability">The probability of each predicted class.</param>
/// <typeparam name="TRow">Your class.</typeparam>
/// <typeparam name="TLabel">The type of the predicted property.</typeparam>
public sealed class FakePredictor<TRow, TLabel>(Func<TRow, TLabel> predict, double probability = 1)
    : IPredictor<TRow, TLabel>
{
    private readonly ConcurrentQueue<TRow> _rows = new();
    private readonly ConcurrentDictionary<string, Explanation<TLabel>> _stored = new(
        StringComparer.Ordinal
    );
    private readonly ConcurrentDictionary<string, string> _idsByKey = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, TLabel> _outcomes = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, OutcomeReport> _reports = new(
        StringComparer.Ordinal
    );

    /// <inheritdoc/>
    public string Name { get; init; } = "fake";

    /// <summary>The properties that the real model ignores, whose values are not checked.</summary>
    public IReadOnlyList<Expression<Func<TRow, object?>>> Ignore { get; init; } = [];

    /// <summary>The property by which outcomes can be reported, as in the options of <c>AddModel</c>.</summary>
    public Expression<Func<TRow, object?>>? Key { get; init; }

    /// <summary>The distance of a predicted number from its <c>Lower</c> and <c>Upper</c>; null for no interval.</summary>
    public double? Margin { get; init; }

    /// <summary>The rows that were predicted, in order.</summary>
    public IReadOnlyList<TRow> Rows => [.. _rows];

    /// <summary>The first reported outcome of each prediction, by its ID.</summary>
    public IReadOnlyDictionary<string, TLabel> Outcomes => _outcomes;

    /// <summary>The first <see cref="OutcomeReport"/> of each prediction, by its ID. An unobservable outcome is one too.</summary>
    public IReadOnlyDictionary<string, OutcomeReport> Reports => _reports;

    private RowMember? KeyMember => Key is null ? null : field ??= RowType.Select(Key);

    private TypedRowCheck Checks =>
        field ??= new(typeof(TRow), typeof(TLabel), [.. Ignore.Select(RowType.Select)]);

    /// <inheritdoc/>
    public Task CheckAsync(CancellationToken cancellationToken = default) =>
        RunAsync(() => Checks, cancellationToken);

    /// <inheritdoc/>
    public Task<Prediction<TLabel>> PredictAsync(
        TRow row,
        CancellationToken cancellationToken = default
    ) => RunAsync(() => Predict([row])[0], cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<Prediction<TLabel>>> PredictManyAsync(
        IReadOnlyList<TRow> rows,
        CancellationToken cancellationToken = default
    ) => RunAsync<IReadOnlyList<Prediction<TLabel>>>(() => Predict(rows), cancellationToken);

    /// <summary>Predicts one row. The explanation has no contributions, since the function has no training data to compare with.</summary>
    public Task<Explanation<TLabel>> ExplainAsync(
        TRow row,
        ExplanationRequest? options = null,
        CancellationToken cancellationToken = default
    ) =>
        RunAsync(
            () => new Explanation<TLabel> { Prediction = Predict([row])[0] },
            cancellationToken
        );

    /// <summary>Returns an earlier prediction with its time and inputs, but without contributions.</summary>
    [OverloadResolutionPriority(-1)]
    [SuppressMessage(
        "ApiDesign",
        "RS0026",
        Justification = "The priority keeps existing calls unambiguous."
    )]
    public Task<Explanation<TLabel>> ExplainAsync(
        string? predictionId,
        ExplanationRequest? options = null,
        CancellationToken cancellationToken = default
    ) =>
        RunAsync(
            () =>
            {
                PredictionIds.Parse(predictionId, Name);
                return FindStored(predictionId);
            },
            cancellationToken
        );

    /// <summary>Returns the latest prediction for a key with its time and inputs, but without contributions.</summary>
    public Task<Explanation<TLabel>> ExplainByKeyAsync(
        object key,
        ExplanationRequest? options = null,
        CancellationToken cancellationToken = default
    ) => RunAsync(() => FindStored(FindId(key)), cancellationToken);

    /// <inheritdoc/>
    public Task<bool> ReportOutcomeAsync(
        string? predictionId,
        TLabel actual,
        CancellationToken cancellationToken = default
    ) => RunAsync(() => Report(_outcomes, predictionId, actual), cancellationToken);

    /// <inheritdoc/>
    [OverloadResolutionPriority(-1)]
    [SuppressMessage(
        "ApiDesign",
        "RS0026",
        Justification = "The priority keeps existing calls unambiguous."
    )]
    public Task<bool> ReportOutcomeAsync(
        string? predictionId,
        OutcomeReport outcome,
        CancellationToken cancellationToken = default
    ) => RunAsync(() => Report(_reports, predictionId, outcome), cancellationToken);

    /// <inheritdoc/>
    public Task<bool> ReportOutcomeByKeyAsync(
        object key,
        TLabel actual,
        CancellationToken cancellationToken = default
    ) => RunAsync(() => FindId(key) is { } id && Report(_outcomes, id, actual), cancellationToken);

    /// <inheritdoc/>
    public Task<bool> ReportUnobservableAsync(
        string? predictionId,
        CancellationToken cancellationToken = default
    ) =>
        RunAsync(
            () => Report(_reports, predictionId, new() { Unobservable = true }),
            cancellationToken
        );

    /// <inheritdoc/>
    public Task<bool> ReportUnobservableByKeyAsync(
        object key,
        CancellationToken cancellationToken = default
    ) =>
        RunAsync(
            () => FindId(key) is { } id && Report(_reports, id, new() { Unobservable = true }),
            cancellationToken
        );

    /// <summary>Learns nothing, and returns a state whose rows are the reported outcomes.</summary>
    public Task<RetrainingStatus> RetrainAsync(CancellationToken cancellationToken = default) =>
        RunAsync(
            () =>
                new RetrainingStatus
                {
                    Model = Name,
                    Summary = "A fake learns nothing.",
                    Flow = Name,
                    Dataset = Name,
                    HeldDataset = Name,
                    Rows = _outcomes.Count,
                    Champion = 1,
                },
            cancellationToken
        );

    /// <summary>Counts the predictions of a period and their outcomes, and scores none.</summary>
    public Task<RetrainingReport> GetReportAsync(
        DateTimeOffset since,
        DateTimeOffset? until = null,
        CancellationToken cancellationToken = default
    ) =>
        RunAsync(
            () =>
            {
                var end = until ?? TimeProvider.System.GetUtcNow().AddMilliseconds(1);
                if (since >= end)
                    throw new InvalidInputException(
                        $"{nameof(since)}: expected a time before the period's end."
                    );

                var ids = _stored
                    .Keys.Where(id =>
                        PredictionIds.Parse(id, Name).Id.Milliseconds is var at
                        && at >= since.ToUnixTimeMilliseconds()
                        && at < end.ToUnixTimeMilliseconds()
                    )
                    .ToList();
                return new RetrainingReport
                {
                    Model = Name,
                    Since = since,
                    Until = end,
                    Verdict = "A fake is not scored.",
                    Metric = "",
                    Predictions = ids.Count,
                    Outcomes = ids.Count(id =>
                        _outcomes.ContainsKey(id)
                        || _reports.GetValueOrDefault(id) is { Unobservable: false }
                    ),
                    OpenPredictions = ids.Count(id =>
                        !_outcomes.ContainsKey(id) && !_reports.ContainsKey(id)
                    ),
                };
            },
            cancellationToken
        );

    private Explanation<TLabel> FindStored(string? id) =>
        _stored.GetValueOrDefault(id ?? "")
        ?? throw new OrleansMlException(
            HttpStatusCode.NotFound,
            OrleansMlErrorCodes.NotFound,
            $"The model '{Name}' has no such stored prediction."
        );

    private string? FindId(object key) =>
        Key is null
            ? throw new InvalidInputException(
                $"Predictions of the model '{Name}' cannot be found by key. Set {nameof(Key)} in the fake."
            )
            : _idsByKey.GetValueOrDefault(OutcomeReports.FormatKey(key));

    private bool Report<T>(
        ConcurrentDictionary<string, T> reported,
        string? predictionId,
        T outcome
    )
    {
        ArgumentNullException.ThrowIfNull(outcome);
        PredictionIds.Parse(predictionId, Name);

        var isKnown = _stored.ContainsKey(predictionId!);
        if (isKnown)
            reported.TryAdd(predictionId!, outcome);
        return isKnown;
    }

    private Prediction<TLabel>[] Predict(IReadOnlyList<TRow> rows)
    {
        ArgumentNullException.ThrowIfNull(rows);
        for (var i = 0; i < rows.Count; i++)
            Checks.Check(rows[i], i);
        return [.. rows.Select(Record)];
    }

    private Prediction<TLabel> Record(TRow row)
    {
        var id = NewId();
        var prediction = new Prediction<TLabel>
        {
            Value = predict(row),
            Version = id.Version,
            Id = $"{id}",
        };
        _rows.Enqueue(row);
        _stored[prediction.Id] = new()
        {
            Prediction = AddScores(prediction),
            At = DateTimeOffset.FromUnixTimeMilliseconds(id.Milliseconds),
            Inputs = Checks.ReadInputs(row!),
        };
        if (KeyMember?.Get(row!) is { } key)
            _idsByKey[Cells.ToCategory(key)] = prediction.Id;
        return _stored[prediction.Id].Prediction;
    }

    private Prediction<TLabel> AddScores(Prediction<TLabel> prediction)
    {
        return prediction.Value switch
        {
            bool flag => prediction with
            {
                Probability = probability,
                Classes = new[] { prediction.Value, (TLabel)(object)!flag },
                Probabilities = new[] { probability, 1 - probability },
            },
            string or Enum => prediction with
            {
                Probability = probability,
                Classes = new[] { prediction.Value },
                Probabilities = new[] { probability },
            },
            { } number
                when RowMember.KindOf(number.GetType())
                    is ColumnKind.Number
                        or ColumnKind.Integer => prediction with
            {
                Score = Cells.ToNumber(number),
                Lower = Cells.ToNumber(number) - Margin,
                Upper = Cells.ToNumber(number) + Margin,
            },
            _ => prediction,
        };
    }
}
