using OrleansMl.Core.History;

namespace OrleansMl.Services.History;

/// <summary>Measures something for the history. <see cref="HistorySampler"/> makes one call at a time.</summary>
public interface IHistorySource
{
    /// <summary>Returns the samples of the period that has just ended.</summary>
    Task<IReadOnlyList<HistorySample>> SampleAsync(
        DateTimeOffset start,
        DateTimeOffset now,
        CancellationToken cancellationToken
    );
}
