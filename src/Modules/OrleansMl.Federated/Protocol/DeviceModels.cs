using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Core.Rounds;
using OrleansMl.Federated.Devices;
using OrleansMl.Federated.Publishing;
using OrleansMl.Federated.Routes;
using OrleansMl.Federated.Selection;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Federated.Protocol;

/// <summary>Serves the models of jobs and of published aliases to eligible devices. No task is needed, so a download can outlast a round. Thread-safe.</summary>
internal sealed class DeviceModels(
    IGrainFactory grains,
    IDeviceRegistry registry,
    IProjects projects,
    ICatalog catalog,
    DevicePublications publications,
    DeviceSelector selector,
    TimeProvider time
) : IDatabaseCache
{
    private const double PackagingSeconds = 10;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);
    private static readonly CatalogQuery ActiveJobs = new(
        CatalogKinds.FederatedJob,
        [
            .. Enum.GetValues<FederatedJobPhase>()
                .Where(phase => !RoundTransitions.IsEnded(phase))
                .Select(phase => $"{phase}"),
        ]
    );

    // Concurrent requests share one call, so a job's grain gets at most one call at a time from each silo.
    private readonly SharedReads<string, PublishedModel?> _jobs = new(time, static (_, _) => false);
    private readonly SharedReads<string, PublishedAlias> _aliases = new(time, static (_, _) =>
        false
    );
    private readonly SharedReads<CatalogQuery, IReadOnlyList<FederatedJobSummary>> _activeJobs =
        new(time, static (_, _) => false);
    private readonly SharedReads<int, IReadOnlyList<LabelSet>> _labelReads = new(
        time,
        static (_, _) => false
    );

    // A label set never changes, so the table is read again only for an unknown ID.
    private volatile Dictionary<int, LabelSet> _labelSets = [];

    /// <summary>Distinguishes MODEL@ALIAS from a job's name.</summary>
    public static bool NamesAlias(string name) => name.Contains('@', StringComparison.Ordinal);

    /// <summary>Returns the device's version of MODEL@ALIAS, and the model's current job.</summary>
    public async Task<AliasedModel> GetAliasedAsync(string reference, DeviceCall call)
    {
        var (alias, labels) = await RequireAliasAsync(reference, call);
        var version = alias.Choose(call.Device.Number, labels);
        var job = await FindCurrentJobAsync(alias.Model, labels, call.Aborted);
        if (version is null && job is null && alias.Setting is null)
            throw NotPublished(reference);

        return alias.ToModel(version) with
        {
            Job = job,
            RetryAfterSeconds = selector.DrawIdleSeconds(
                PublishedAlias.IsPackaging(version) ? PackagingSeconds : double.PositiveInfinity
            ),
        };
    }

    /// <summary>Returns the job's latest model.</summary>
    public async Task<CurrentModel> GetModelAsync(string job, DeviceCall call)
    {
        var published = await RequireJobAsync(job, call);
        if (published.Current is { } current)
            return current;

        if (published.Ended)
            throw new ConflictException($"Federated job '{job}' ended before it had a model.");
        throw Unavailable($"Federated job '{job}' is preparing its model. Try again later.");
    }

    /// <summary>Returns a file's ID if it belongs to a job's model, or to the device's version of MODEL@ALIAS.</summary>
    public async Task<ArtifactId> RequireFileAsync(string name, string sha256, DeviceCall call)
    {
        if (!ArtifactId.TryParse(sha256, null, out var file))
            throw RequestException.Invalid(
                $"sha256: expected 64 lower-case hexadecimal digits, got '{sha256}'."
            );

        if (NamesAlias(name))
        {
            var (alias, labels) = await RequireAliasAsync(name, call);
            var version = alias.Choose(call.Device.Number, labels) ?? throw NotPublished(name);
            return version.Files?.All().Any(each => each.Sha256 == file) == true
                ? file
                : throw new NotFoundException(
                    $"'{name}' has no file {file}. The alias may have moved: request the model again."
                );
        }

        var published = await RequireJobAsync(name, call);
        return published.Files.Contains(file)
            ? file
            : throw new NotFoundException(
                $"Federated job '{name}' has no file {file}. Its weights may have been replaced: request the job's model again."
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

    private async Task<PublishedModel> RequireJobAsync(string job, DeviceCall call)
    {
        QueryReading.Name(job, "federated job");
        var labels = await FindLabelsInProjectAsync(job, call) ?? throw NotFound(job);
        return await FindEligibleAsync(job, labels, call.Aborted) ?? throw NotFound(job);
    }

    private async Task<PublishedModel?> FindEligibleAsync(
        string job,
        IReadOnlyDictionary<string, string> labels,
        CancellationToken cancellationToken
    ) =>
        await FindAsync(job, cancellationToken) is { } published
        && DeviceProjects.IsEligible(labels, projects.OwnerOf(job), published.Cohort)
            ? published
            : null;

    /// <summary>Returns the model's newest job that admits the device, and a paused one only if there is no other.</summary>
    private async Task<string?> FindCurrentJobAsync(
        string model,
        IReadOnlyDictionary<string, string> labels,
        CancellationToken cancellationToken
    )
    {
        var active = await _activeJobs.GetAsync(
            ActiveJobs,
            () => catalog.ReadAllAsync<FederatedJobSummary>(ActiveJobs, CancellationToken.None),
            cancellationToken
        );
        var candidates = active
            .Where(job => job.Model == model)
            .OrderBy(job => job.Phase is FederatedJobPhase.Paused);
        foreach (var job in candidates)
        {
            if (await FindEligibleAsync(job.Name, labels, cancellationToken) is { Ended: false })
                return job.Name;
        }
        return null;
    }

    private async Task<(
        PublishedAlias Alias,
        IReadOnlyDictionary<string, string> Labels
    )> RequireAliasAsync(string reference, DeviceCall call)
    {
        if (
            reference.Split('@') is not [var model, var name]
            || !ResourceName.IsValid(model)
            || !ResourceName.IsValid(name)
        )
            throw RequestException.Invalid(
                $"Expected MODEL@ALIAS, such as churn@champion, got '{reference}'."
            );
        if (name == "latest" || name.All(char.IsAsciiDigit))
            throw new NotFoundException(
                $"Devices follow an alias, such as {model}@champion, got '{reference}'."
            );

        var labels = await FindLabelsInProjectAsync(model, call) ?? throw NotPublished(reference);
        var alias = await _aliases.GetAsync(
            reference,
            () => publications.ResolveAsync(model, name, CancellationToken.None),
            call.Aborted
        );
        return alias.Setting is { IsPublished: false }
            ? throw NotPublished(reference)
            : (alias, labels);
    }

    /// <summary>Returns the device's labels, or null if a job or model of this name would belong to another project.</summary>
    private async Task<IReadOnlyDictionary<string, string>?> FindLabelsInProjectAsync(
        string name,
        DeviceCall call
    )
    {
        if (!projects.IsCurrent)
            throw Unavailable(
                "This silo cannot check the device's project at the moment. Try again, or use another silo."
            );

        var labels = await FindLabelsAsync(call.Device.LabelSet, call.Aborted);
        return labels is not null && DeviceProjects.Of(labels) == projects.OwnerOf(name)
            ? labels
            : null;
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

    private static NotFoundException NotPublished(string reference) =>
        new(
            $"'{reference}' was not found, or its version is not published to this device. An operator can run 'oml model devices publish {reference}'."
        );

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
