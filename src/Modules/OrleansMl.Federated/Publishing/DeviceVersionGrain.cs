using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Operations;

namespace OrleansMl.Federated.Publishing;

/// <summary>Stores a version's files for devices. If its silo dies during packaging, the next request finds the same task.</summary>
[GrainType("device-version")]
internal sealed class DeviceVersionGrain(
    [PersistentState("device-version", GrainStorageNames.Default)]
        IPersistentState<DeviceVersion> storage,
    IArtifactReferences references,
    TimeProvider time,
    IGrainContext context,
    ILogger<DeviceVersionGrain> logger
) : Grain, IDeviceVersionGrain, IDisposable
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);

    // A fleet's requests must not keep a compute slot busy with a version that always fails.
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(5);

    private readonly DurableState<DeviceVersion> _state = new(storage, context, logger);
    private readonly CancellationTokenSource _deactivated = new();
    private IGrainTimer? _packaging;
    private string? _error;
    private DateTimeOffset _retryAt;

    private ModelVersionId Id => ModelVersionId.Parse(this.GetPrimaryKeyString());

    public Task<DeviceVersion> GetAsync(CancellationToken cancellationToken) =>
        Task.FromResult(_state.Current with { Number = Id.Version });

    public async Task<DeviceVersion> PackageAsync(CancellationToken cancellationToken)
    {
        var version = await GetAsync(cancellationToken);
        if (version.Files is not null)
            return version;

        if (_packaging is null && time.GetUtcNow() >= _retryAt)
            StartPackaging(Id, _deactivated.Token);
        return version with { Error = _error };
    }

    public Task AddJobAsync(
        string job,
        CohortSpec cohort,
        DeviceVersionFiles files,
        CancellationToken cancellationToken
    )
    {
        var jobs = _state.Current.Jobs.ToDictionary();
        jobs[job] = cohort;
        return CommitAsync(_state.Current with { Jobs = jobs }, files, cancellationToken);
    }

    public Task DeleteAsync(CancellationToken cancellationToken)
    {
        StopPackaging();
        return _state.Exists ? _state.ClearAsync() : Task.CompletedTask;
    }

    public void Dispose()
    {
        StopPackaging();
        _deactivated.Cancel();
        _deactivated.Dispose();
    }

    private void StartPackaging(ModelVersionId id, CancellationToken cancellationToken)
    {
        var packager = ServiceProvider.GetRequiredService<VersionPackager>();

        // The task is the cluster's, and must not depend on the permissions of whoever first requested the version.
        RequestContext.Clear();
        var build = Task.Run(() => packager.BuildAsync(id, cancellationToken), cancellationToken);
        _error = null;
        _packaging = this.RegisterGrainTimer(
            () => build.IsCompleted ? CompleteAsync(build) : Task.CompletedTask,
            new GrainTimerCreationOptions(Tick, Tick) { KeepAlive = true }
        );
    }

    private async Task CompleteAsync(Task<DeviceVersionFiles> build)
    {
        StopPackaging();
        try
        {
            await CommitAsync(_state.Current, await build, CancellationToken.None);
        }
        catch (Exception error)
            when (error is not (OperationCanceledException or TimeoutException or OrleansException))
        {
            _error = error.Message;
            _retryAt = time.GetUtcNow() + RetryDelay;
        }
    }

    private void StopPackaging()
    {
        _packaging?.Dispose();
        _packaging = null;
    }

    private async Task CommitAsync(
        DeviceVersion next,
        DeviceVersionFiles files,
        CancellationToken cancellationToken
    )
    {
        // The version owns the files, so they outlive the job or task that made them.
        if (next.Files is null)
            await references.AddAsync(
                $"model/{Id}",
                [.. files.All().Select(file => file.Sha256)],
                cancellationToken
            );
        await _state.CommitAsync(next with { Files = next.Files ?? files });
    }
}
