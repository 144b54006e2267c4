using OrleansMl.Core.Labeling;

namespace OrleansMl.Services.Labeling;

/// <summary>The manual labels of a host that does not store any.</summary>
internal sealed class NoManualLabels : IManualLabels
{
    public Task<long> GetRevisionAsync(string labeling, CancellationToken cancellationToken) =>
        Task.FromResult(0L);

    public Task<ManualLabelSet> ReadAsync(string labeling, CancellationToken cancellationToken) =>
        Task.FromResult(new ManualLabelSet(0, new Dictionary<RowId, string>()));

    public Task DeleteAsync(string labeling, CancellationToken cancellationToken) =>
        Task.CompletedTask;
}
