using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Testing;

/// <summary>A model that computes its predictions with a function, and records its calls. Thread-safe.</summary>
/// <param name="predict">Returns a row's label. It may throw to simulate an outage.</param>
/// <param name="probability">The probability of each predicted class.</param>
/// <typeparam name="TRow">Your class.</typeparam>
/// <typeparam name="TLabel">The type of the predicted property.</typeparam>
public sealed class FakePredictor<TRow, TLabel>(Func<TRow, TLabel> predict, double probability = 1)
    : IPredictor<TRow, TLabel>
{
    private readonly ConcurrentQueue<TRow> _rows = new();
    private readonly ConcurrentDictionary<string, bool> _ids = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, TLabel> _outcomes = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, OutcomeReport> _reports = new(
        StringComparer.Ordinal
    );

    /// <inheritdoc/>
    public string Name { get; init; } = "fake";

    /// <summary>The rows that were predicted, in order.</summary>
    public IReadOnlyList<TRow> Rows => [.. _rows];

    /// <summary>The first reported outcome of each prediction, by its ID.</summary>
    public IReadOnlyDictionary<string, TLabel> Outcomes => _outcomes;

    /// <summary>The first <see cref="OutcomeReport"/> of each prediction, by its ID.</summary>
    public IReadOnlyDictionary<string, OutcomeReport> Reports => _reports;

    /// <inheritdoc/>
    public Task CheckAsync(CancellationToken cancellationToken = default) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task<Prediction<TLabel>> PredictAsync(
        TRow row,
        CancellationToken cancellationToken = default
    ) => Task.FromResult(Record(row));

    /// <inheritdoc/>
    public Task<IReadOnlyList<Prediction<TLabel>>> PredictManyAsync(
        IReadOnlyList<TRow> rows,
        CancellationToken cancellationToken = default
    ) => Task.FromResult<IReadOnlyList<Prediction<TLabel>>>(rows.Select(Record).ToArray());

    /// <inheritdoc/>
    public Task<bool> ReportOutcomeAsync(
        string? predictionId,
        TLabel actual,
        CancellationToken cancellationToken = default
    )
    {
        if (predictionId is null)
            throw new InvalidInputException("The prediction has no ID.");

        var isKnown = _ids.ContainsKey(predictionId);
        if (isKnown)
            _outcomes.TryAdd(predictionId, actual);
        return Task.FromResult(isKnown);
    }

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
    )
    {
        if (predictionId is null)
            throw new InvalidInputException("The prediction has no ID.");

        var isKnown = _ids.ContainsKey(predictionId);
        if (isKnown)
            _reports.TryAdd(predictionId, outcome);
        return Task.FromResult(isKnown);
    }

    private Prediction<TLabel> Record(TRow row)
    {
        var prediction = new Prediction<TLabel>
        {
            Value = predict(row),
            Version = 1,
            Id = $"{Guid.NewGuid():N}",
        };
        _rows.Enqueue(row);
        _ids[prediction.Id] = true;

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
            _ => prediction,
        };
    }
}
