using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Monitoring.Quality;

namespace OrleansMl.Storage.Serving.Predictions;

/// <summary>What the rows of one prediction request share.</summary>
/// <param name="at">In Unix milliseconds.</param>
/// <param name="parsed">Null if the text is no prediction ID.</param>
/// <param name="text">The ID's text; null if the parsed ID gives it.</param>
internal sealed class RequestHeader(
    int version,
    string reference,
    long at,
    PredictionId? parsed,
    string? text = null
)
{
    public string Id => field ??= text ?? parsed!.Value.ToString();

    public PredictionId? Parsed => parsed;

    public int Version => version;

    public string Reference => reference;

    public long At => at;

    public static RequestHeader Of(string id, int version, string reference, long at) =>
        new(version, reference, at, Parse(id), id);

    public static PredictionId? Parse(string id) =>
        PredictionId.TryParse(id, null, out var parsed) ? parsed : null;

    public bool Describes(LoggedPrediction prediction) =>
        Id == prediction.Id
        && Version == prediction.Version
        && Reference == prediction.Reference
        && At == prediction.At.ToUnixTimeMilliseconds();
}
