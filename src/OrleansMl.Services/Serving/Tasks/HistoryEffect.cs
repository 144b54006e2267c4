namespace OrleansMl.Services.Serving.Tasks;

/// <summary>The effect of a dataset version on a model that reads it.</summary>
/// <param name="Follows">Whether the model reads its history from that version.</param>
/// <param name="Notes">The caveats that the version causes; none for an ordinary append.</param>
public sealed record HistoryEffect(bool Follows, IReadOnlyList<string> Notes);
