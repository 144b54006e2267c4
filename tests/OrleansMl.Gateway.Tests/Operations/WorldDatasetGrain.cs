using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Privacy;

namespace OrleansMl.Gateway.Tests.Operations;

internal sealed class WorldDatasetGrain(ClusterWorld world) : Grain, IDatasetGrain
{
    private string Name => this.GetPrimaryKeyString();

    public async Task<DatasetManifest> CommitAsync(
        DatasetCommit commit,
        CancellationToken cancellationToken
    )
    {
        await world.EnterAsync("dataset", Name);
        world.Commits[commit.CommandId] = commit;
        var versions = world.Datasets.GetOrAdd(Name, _ => []);
        var manifest = new DatasetManifest
        {
            Id = new DatasetVersionId(Name, versions.Count + 1),
            Parent = commit.AppendTo,
            Schema = commit.Schema,
            Shards = commit.NewShards,
            Splits = commit.Splits,
            Statistics = commit.Statistics,
            Rows = commit.NewShards.Sum(shard => shard.Rows),
            Bytes = commit.NewShards.Sum(shard => shard.Bytes),
            Source = commit.Source,
        };
        versions.Add(manifest);
        return manifest;
    }

    public async Task<DatasetSnapshot?> GetAsync(CancellationToken cancellationToken)
    {
        await world.EnterAsync("dataset", Name);
        return world.Datasets.TryGetValue(Name, out var versions)
            ? new DatasetSnapshot
            {
                Name = Name,
                LatestVersion = versions[^1].Id.Version,
                Versions = [.. versions.Select(version => version.Id.Version)],
                Latest = versions[^1],
            }
            : null;
    }

    public async Task<DatasetManifest?> GetVersionAsync(
        int? version,
        CancellationToken cancellationToken
    )
    {
        await world.EnterAsync("dataset", Name);
        return !world.Datasets.TryGetValue(Name, out var versions) ? null
            : version is null ? versions[^1]
            : versions.FirstOrDefault(manifest => manifest.Id.Version == version);
    }

    public Task<DatasetManifest?> GetPublicVersionAsync(
        int? version,
        CancellationToken cancellationToken
    ) => GetVersionAsync(version, cancellationToken);

    public Task<DatasetManifest?> GetAppendParentAsync(CancellationToken cancellationToken) =>
        GetVersionAsync(null, cancellationToken);

    public Task<DatasetManifest?> GetChargedVersionAsync(
        int version,
        string run,
        CancellationToken cancellationToken
    ) => GetVersionAsync(version, cancellationToken);

    public Task ChargeAsync(BudgetCharge charge, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    public Task<DatasetPrivacy> SetPrivacyAsync(
        PrivacyPolicy? policy,
        CancellationToken cancellationToken
    ) =>
        Task.FromResult(
            new DatasetPrivacy
            {
                IsPrivate = policy is not null,
                Policy = policy ?? new() { Epsilon = 0 },
            }
        );

    public async Task<DatasetSnapshot> ExpectAsync(
        string? document,
        CancellationToken cancellationToken
    ) => (await GetAsync(cancellationToken))! with { Expectations = document };

    public async Task<DatasetSnapshot> JudgeAsync(
        DatasetVerdict verdict,
        CancellationToken cancellationToken
    ) => (await GetAsync(cancellationToken))! with { Verdicts = [verdict] };

    public Task HoldAsync(DatasetHold hold, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    public Task ReleaseAsync(string holder, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    public async Task DeleteAsync(int? version, CancellationToken cancellationToken)
    {
        await world.EnterAsync("dataset", Name);
        if (world.Holds.TryGetValue(Name, out var holds))
            throw new ConflictException(
                $"dataset {Name} is needed by {string.Join(", ", holds.Select(hold => hold.Holder))}."
            );
        world.Datasets.TryRemove(Name, out _);
    }
}
