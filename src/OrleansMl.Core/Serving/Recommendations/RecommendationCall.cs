using System.Buffers;
using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Recommendations;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Core.Training.Tasks.Recommendations;
using static OrleansMl.Core.Training.Tasks.Recommendations.RecommendationPlan;

namespace OrleansMl.Core.Serving.Recommendations;

/// <summary>Translates a <see cref="RecommendationRequest"/> to one row of a recommender's inputs, and its outputs back.</summary>
public sealed class RecommendationCall
{
    private const int MaxListLength = 100_000;

    // A constant, unlike the clock, lets the response cache recognize a history. Doubles still hold its microseconds exactly.
    private static readonly DateTime AfterAllEvents = new(2200, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    private readonly ModelSignature _signature;
    private readonly RecommendationRequest _request;

    /// <exception cref="InvalidInputException">The version is not a recommender, or the request is invalid.</exception>
    public RecommendationCall(
        ModelVersionId version,
        ModelSignature signature,
        RecommendationRequest request
    )
    {
        _signature = signature;
        _request = request;

        if (!Supports(signature))
            throw new InvalidInputException(
                $"{version} is not a recommender; train a model with 'type: recommendation'."
            );
        if (request is null or { User: null, History: null })
            throw new InvalidInputException(
                "Expected a 'user', a 'history' or both, got neither. An empty history returns popular items."
            );
        if (request.User is not null && string.IsNullOrWhiteSpace(request.User))
            throw new InvalidInputException(
                "user: expected an ID, got an empty string. For an anonymous user, send a 'history'."
            );
        if (request.User is not null && signature.Inputs[0].Feature is null)
            throw new InvalidInputException(
                $"user: {version} has no feature view with users' events. Send a 'history' instead."
            );
        if (request.Top is < 1 or > MaxTop)
            throw new InvalidInputException($"top: expected 1 to {MaxTop:N0}, got {request.Top}.");

        RequireIds("history", request.History?.Select(each => each?.Item).ToList());
        RequireIds("exclude", request.Exclude);
        RequireIds("candidates", request.Candidates);
    }

    /// <summary>Whether the user's stored events must be looked up first, and passed to <see cref="AddHistory"/>.</summary>
    public bool AddsToStoredHistory => _request is { User: not null, History.Count: > 0 };

    public static bool Supports(ModelSignature signature) =>
        TaskRegistry.Of(signature) is RecommendationTask;

    /// <summary>Reads a date, a Unix time or a step as a view reads its time column; null if the text is none of these.</summary>
    public static DateTimeOffset? ParseTime(string text) =>
        (
            EventTimes.Parse(text)
            ?? (
                decimal.TryParse(
                    text,
                    NumberStyles.Float,
                    CultureInfo.InvariantCulture,
                    out var number
                )
                    ? EventTimes.FromNumber(number)
                    : null
            )
        )
            is { } time
            ? DateTimeOffset.UnixEpoch.AddTicks(time * TimeSpan.TicksPerMicrosecond)
            : null;

    /// <summary>Returns the inputs: the user's key, or else the sent history, and the options.</summary>
    public InferenceRequest ToRequest()
    {
        List<InferenceTensor> inputs = _request.User is { } user
            ?
            [
                LookupKeys.ToTensor(
                    _signature.Inputs[0].Feature!.Keys[0] + LookupKeys.Suffix,
                    [user]
                ),
            ]
            :
            [
                .. _signature
                    .Inputs.Where(input => !input.Optional)
                    .Select(input =>
                        JsonRows.ToTensor(
                            input.Name,
                            [input.Name == HistoryInput ? WriteHistory() : [.. "[]"u8]]
                        )
                    ),
            ];

        if (_request.Top is { } top)
            inputs.Add(Scalar(TopInput, "INT64", BitConverter.GetBytes((long)top)));
        if (_request.Exclude is { } exclude)
            inputs.Add(
                JsonRows.ToTensor(ExcludeInput, [JsonSerializer.SerializeToUtf8Bytes(exclude)])
            );
        if (_request.Candidates is { } candidates)
            inputs.Add(
                JsonRows.ToTensor(
                    CandidatesInput,
                    [JsonSerializer.SerializeToUtf8Bytes(candidates)]
                )
            );
        if (_request.Repeats is { } repeats)
            inputs.Add(Scalar(RepeatsInput, "BOOL", BitConverter.GetBytes(repeats)));
        return new() { Inputs = inputs };
    }

    /// <summary>Returns the inputs with the stored events and the sent ones.</summary>
    /// <param name="stored">The result of <see cref="ToRequest"/> after the lookup.</param>
    public InferenceRequest AddHistory(InferenceRequest stored)
    {
        ArgumentNullException.ThrowIfNull(stored);
        var history = stored.Inputs.First(input => input.Name == HistoryInput);
        var all = JsonRows.Concat(TensorValues.Elements(history)[0].Span, WriteHistory());

        // The key stays, because the payload log records it.
        return stored with
        {
            Inputs =
            [
                JsonRows.ToTensor(HistoryInput, [all]),
                .. stored.Inputs.Where(input => input.Name != HistoryInput),
                ToRequest().Inputs[0],
            ],
        };
    }

    /// <summary>Reads the outputs, and releases them.</summary>
    /// <returns>The response, and whether each of its items is an integer in the dataset.</returns>
    public (RecommendationResponse Response, bool[] AreIntegers) Read(InferenceResponse response)
    {
        ArgumentNullException.ThrowIfNull(response);
        var name = _signature.Outputs[0].Name;
        List<RecommendedItem> items = [];
        List<bool> areIntegers = [];

        using (var list = JsonDocument.Parse(TensorValues.Elements(Output(name))[0]))
        {
            foreach (var entry in list.RootElement.EnumerateArray())
            {
                var id = entry.GetProperty("item"u8);
                items.Add(
                    new() { Item = id.ToString(), Score = entry.GetProperty("score"u8).GetDouble() }
                );
                areIntegers.Add(id.ValueKind is JsonValueKind.Number);
            }
        }

        var read = new RecommendationResponse
        {
            Model = response.Model,
            Version = response.Version,
            Items = items,
            Events = BitConverter.ToInt64(Output(EventsOutput(name)).Data.Span),
            PredictionId = response.PredictionId?.ToString(),
        };
        response.Release();
        return (read, [.. areIntegers]);

        InferenceTensor Output(string output) =>
            response.Outputs.First(tensor => tensor.Name == output);
    }

    private static void RequireIds(string key, IReadOnlyList<string?>? ids)
    {
        if (ids?.Count > MaxListLength)
            throw new InvalidInputException(
                $"{key}: expected at most {MaxListLength:N0} items, got {ids.Count:N0}."
            );

        foreach (var (i, id) in (ids ?? []).Index())
        {
            if (string.IsNullOrEmpty(id))
                throw new InvalidInputException(
                    $"{key}[{i}]: expected an item's ID, got {(id is null ? "null" : "an empty string")}."
                );
        }
    }

    private static InferenceTensor Scalar(string name, string datatype, byte[] data) =>
        new()
        {
            Name = name,
            Datatype = datatype,
            Shape = [1, 1],
            Data = data,
        };

    private byte[] WriteHistory()
    {
        // A model that was trained without times has seen only events of one age.
        var hasTimes = _signature.Inputs[0].Feature is not { OwnEventTime: null };
        var buffer = new ArrayBufferWriter<byte>();
        using var json = new Utf8JsonWriter(buffer);

        json.WriteStartArray();
        foreach (var (i, sent) in _request.History!.Index())
        {
            json.WriteStartArray();
            json.WriteStringValue(sent.Item);
            json.WriteNumberValue(
                hasTimes
                    ? DatasetDates.Of(sent.Time?.UtcDateTime ?? AfterAllEvents.AddSeconds(i))
                    : 0
            );
            json.WriteEndArray();
        }

        json.WriteEndArray();
        json.Flush();
        return buffer.WrittenSpan.ToArray();
    }
}
