namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>The predicted row that a report by key is about.</summary>
/// <param name="IsAmbiguous">
/// Whether the report has no ID and equals the key's last one, although the key has a new prediction. It is taken for a retry.
/// </param>
public sealed record KeyMatch(string Id, int Row, bool IsAmbiguous);
