using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Security;
using OrleansMl.Services.Serving.Traffic;

namespace OrleansMl.Services.Scoring;

/// <summary>The prediction IDs of a table, one for each batch.</summary>
/// <param name="Id">The ID of the first batch.</param>
/// <param name="Reference">The reference by which the caller chose the version.</param>
public sealed record TableIds(PredictionId Id, string Reference)
{
    /// <inheritdoc cref="Core.Serving.Prediction.InferenceCall.Grant"/>
    public AccessGrant? Grant { get; init; }

    internal bool AwaitsStorage { get; private init; }

    /// <summary>Returns a job's IDs from a later batch on.</summary>
    /// <param name="offset">A number that no other batch of the table has.</param>
    internal TableIds Skip(long offset) => this with { Id = TableQueries.Mark(Id, offset) };

    /// <summary>Returns a job's IDs, or null if it has none. Every attempt gets the same, so that a repeated chunk is stored once.</summary>
    internal static TableIds? Of(InferenceJobSnapshot job)
    {
        if (!job.Spec.PredictionIds)
            return null;

        var version = job.Spec.Model.Version;
        var first = new PredictionId(
            version,
            TrafficRouter.NoExperiment,
            job.SubmittedAt.ToUnixTimeMilliseconds(),
            KeyHash.Of(job.Id)
        );
        return new(TableQueries.Mark(first), $"{version}") { AwaitsStorage = true };
    }
}
