using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Diagnostics;
using OrleansMl.Core.Training.Diagnostics.TensorBoard;

namespace OrleansMl.Gateway.Training;

/// <summary>Exports a run for TensorBoard.</summary>
internal static class RunExport
{
    /// <summary>Longer curves are downsampled evenly. TensorBoard itself shows 1,000 points per curve.</summary>
    private const int MaxPoints = 100_000;

    /// <summary>Returns the run's event file.</summary>
    public static async Task<IResult> ToTensorBoardAsync(
        TrainingRunSnapshot run,
        ITrainingMetricsStore metrics,
        IArtifactStore artifacts,
        CancellationToken cancellationToken
    )
    {
        var points = await metrics.ReadAsync(run.Id, null, MaxPoints, cancellationToken);
        TrainingHistory? history = null;
        if (run.Diagnostics?.History is { } file)
        {
            await using var content = await artifacts.OpenReadAsync(file, null, cancellationToken);
            history = await JsonSerializer.DeserializeAsync(
                content,
                HistoryJsonContext.Default.TrainingHistory,
                cancellationToken
            );
        }

        var events = TensorBoardExport.Write(run.StartedAt ?? run.SubmittedAt, points, history);

        // Clients verify a download against the hash in its ETag.
        var tag = new EntityTagHeaderValue($"\"{ArtifactId.Of(events.Span).Hex}\"");
        return Results.Bytes(
            events,
            "application/octet-stream",
            TensorBoardExport.FileName,
            enableRangeProcessing: true,
            entityTag: tag
        );
    }
}
