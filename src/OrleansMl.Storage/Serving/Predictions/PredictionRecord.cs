using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Storage.Serving.Predictions;

/// <summary>A stored row of a prediction. A <see cref="PredictionSession"/> saves the changes to it.</summary>
internal sealed class PredictionRecord(RequestHeader request, int row, RowState stored)
{
    public RequestHeader Request => request;

    public int Row => row;

    public (string Id, int Row) Identity => (request.Id, row);

    /// <summary>The result of <see cref="PredictionTerms.HashKey"/>; 0 if the row has no key.</summary>
    public UInt128 KeyHash { get; init; }

    public bool HasInputs { get; init; }

    /// <summary>The block that it was read from; null for a new row, and for one of <see cref="EarlierRows"/>.</summary>
    public PredictionBlock? Block { get; init; }

    /// <summary>Its index in the block, and the offset of its value in the block's head.</summary>
    public (int Index, long Offset) Place { get; init; }

    public PredictedValue Value
    {
        get => field ??= Block!.ReadValue(Place.Offset);
        init;
    }

    /// <summary>Available only if the row was read with its inputs.</summary>
    public ServedRow Served
    {
        get => field ??= Block!.ReadServed(Place.Index);
        init;
    }

    /// <summary>The state as it was read.</summary>
    public RowState Stored { get; } = stored;

    public RowState State { get; set; } = stored;

    public bool IsDeleted { get; set; }

    public bool IsChanged => !ReferenceEquals(State, Stored);

    /// <summary>Orders the predictions of a key. Those of one millisecond are in the order in which they were stored.</summary>
    public (long, long, int) Order =>
        (request.At, Block?.First ?? long.MinValue, Block is null ? row : Place.Index);

    /// <summary>The key's hash, and its text if that is at hand without the block's body.</summary>
    public (UInt128 Hash, string? Text) KnownKey => (KeyHash, Block is null ? Served.Key : null);

    public GroundTruth? Truth =>
        State is { Label: null, Actual: null } ? null : new(State.Label, State.Actual);

    public DateTimeOffset? KnownAt =>
        State.KnownAt is { } known ? DateTimeOffset.FromUnixTimeMilliseconds(known) : null;

    /// <summary>The prediction without its inputs.</summary>
    public LoggedPrediction Prediction =>
        field ??= new(
            request.Id,
            row,
            request.Version,
            request.Reference,
            DateTimeOffset.FromUnixTimeMilliseconds(request.At),
            Value
        );

    public static PredictionRecord Of(
        RequestHeader request,
        int row,
        PredictedValue value,
        ServedRow served,
        RowState state
    ) =>
        new(request, row, state)
        {
            Value = value,
            Served = served,
            HasInputs = served.Inputs is not null,
            KeyHash = served.Key is null ? 0 : PredictionTerms.HashKey(served.Key),
        };

    /// <summary>Returns the row as the quality statistics count it in a state.</summary>
    public JoinedRow ToJoined(RowState state) =>
        state.Window is null
            ? new(Prediction, Outcome: null, Window: null)
            : new(
                Prediction,
                new(request.Id, row, request.Version, Prediction.At, state.Label, state.Actual)
                {
                    Query = state.Query,
                },
                state.Window
            )
            {
                IsInPredictionWindow = state.IsInPredictionWindow,
            };

    public OutcomeRow ToOutcomeRow() =>
        new(Prediction with { Inputs = Served.Inputs, Key = Served.Key }, Truth, State.Claims > 1)
        {
            KnownAt = KnownAt,
        };

    /// <summary>Returns the forecast or query in which the row counts together with those of other requests, or null.</summary>
    public string? FindSharedUnit(RowState state) =>
        state.IsInSharedUnit
            ? Prediction.ForecastUnit ?? TableQueries.FindUnit(Prediction, state.Query)
            : null;
}
