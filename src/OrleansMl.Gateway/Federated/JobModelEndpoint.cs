using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Devices;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Models;
using OrleansMl.Gateway.Operations;
using OrleansMl.Services.Federated.Devices;

namespace OrleansMl.Gateway.Federated;

/// <summary>Serves a job's current model and its files to eligible devices. No task is needed, so a download can outlast a round. Thread-safe.</summary>
internal sealed class JobModelEndpoint(
    IGrainFactory grains,
    IDeviceRegistry registry,
    IProjects projects,
    ILocalArtifacts artifacts,
    TimeProvider time
) : IDatabaseCache
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    // Concurrent requests share one call, so a job's grain gets at most one call at a time from each silo.
    private readonly SharedReads<string, PublishedModel?> _jobs = new(time, static (_, _) => false);
    private readonly SharedReads<int, IReadOnlyList<LabelSet>> _labelReads = new(
        time,
        static (_, _) => false
    );

    // A label set never changes, so the table is read again only for an unknown ID.
    private volatile Dictionary<int, LabelSet> _labelSets = [];

    /// <summary>Returns the job's latest model.</summary>
    public async Task<CurrentModel> GetModelAsync(string job, HttpContext context)
    {
        context.Response.Headers.CacheControl = "no-store";
        var published = await RequireJobAsync(job, context);
        if (published.Current is { } current)
            return current;

        if (published.Ended)
            throw new ConflictException($"Federated job '{job}' ended before it had a model.");
        throw Unavailable($"Federated job '{job}' is preparing its model. Try again later.");
    }

    /// <summary>Sends a file, or the requested range of it.</summary>
    public async Task<IResult> SendFileAsync(string job, string sha256, HttpContext context) =>
        await ArtifactDownload.SendAsync(
            await RequireFileAsync(job, sha256, context),
            fileName: null,
            artifacts,
            context
        );

    /// <summary>Returns a file's ID if the job publishes the file.</summary>
    public async Task<ArtifactId> RequireFileAsync(string job, string sha256, HttpContext context)
    {
        if (!ArtifactId.TryParse(sha256, null, out var file))
            throw RequestException.Invalid(
                $"sha256: expected 64 lower-case hexadecimal digits, got '{sha256}'."
            );

        var published = await RequireJobAsync(job, context);
        return published.Files.Contains(file)
            ? file
            : throw new NotFoundException(
                $"Federated job '{job}' has no file {file}. Its weights may have been replaced: request the job's model again."
            );
    }

    /// <summary>Checks whether a job is known to have ended or been deleted.</summary>
    public async Task<bool> HasEndedAsync(string job, CancellationToken cancellationToken)
    {
        try
        {
            return await FindAsync(job, cancellationToken) is null or { Ended: true };
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            // The job's silo may be unreachable, or run a release without this call. The device is then told to retry.
            return false;
        }
    }

    /// <inheritdoc/>
    public void DropCached() => _labelSets = [];

    private Task<PublishedModel?> FindAsync(string job, CancellationToken cancellationToken) =>
        _jobs.GetAsync(
            job,
            () => PublishedModel.FindAsync(grains, job, CancellationToken.None),
            cancellationToken
        );

    private async Task<PublishedModel> RequireJobAsync(string job, HttpContext context)
    {
        QueryReading.Name(job, "federated job");
        if (!projects.IsCurrent)
            throw Unavailable(
                "This silo cannot check the device's project at the moment. Try again, or use another silo."
            );

        var project = projects.OwnerOf(job);
        var labels = await FindLabelsAsync(
            DeviceCaller.Of(context).LabelSet,
            context.RequestAborted
        );
        if (labels is null || DeviceProjects.Of(labels) != project)
            throw NotFound(job);

        var published = await FindAsync(job, context.RequestAborted);
        return published is not null && DeviceProjects.IsEligible(labels, project, published.Cohort)
            ? published
            : throw NotFound(job);
    }

    private async Task<IReadOnlyDictionary<string, string>?> FindLabelsAsync(
        int id,
        CancellationToken cancellationToken
    )
    {
        if (_labelSets.TryGetValue(id, out var known))
            return known.Labels;

        var all = await _labelReads.GetAsync(
            id,
            () => registry.ListLabelSetsAsync(CancellationToken.None),
            cancellationToken
        );
        var byId = all.ToDictionary(static set => set.Id);
        _labelSets = byId;
        return byId.GetValueOrDefault(id)?.Labels;
    }

    private static NotFoundException NotFound(string job) =>
        new(
            $"Federated job '{job}' was not found, or this device's project and labels are not eligible for it."
        );

    private static DeviceRejection Unavailable(string message) =>
        new(
            StatusCodes.Status503ServiceUnavailable,
            ErrorCodes.Unavailable,
            message,
            retryAfter: RetryDelay
        );
}
