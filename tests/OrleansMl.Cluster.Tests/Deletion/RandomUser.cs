using System.Net;
using OrleansMl.Client;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Cluster.Tests.Deletion;

/// <summary>Changes one dataset and one model at random, and keeps its own account of what must exist. All users share a few file contents.</summary>
internal sealed class RandomUser(
    string name,
    Random random,
    IReadOnlyList<OrleansMlClient> silos,
    string[] tables,
    string[] models
)
{
    private readonly HashSet<ResourceRef> _trash = [];

    public List<ExpectedVersion> Versions { get; } = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private OrleansMlClient Silo => Pick(silos);

    private List<ExpectedVersion> Live => Versions.FindAll(version => version.IsLive);

    public Task<string> StepAsync() =>
        random.Next(12) switch
        {
            < 4 when Live.Count > 0 => DeleteAsync(),
            4 or 5 when _trash.Count > 0 => RestoreAsync(),
            6 when _trash.Count > 0 => PurgeAsync(),
            7 when Live.Count > 0 => PinAsync(),
            8 => CollectAsync(),
            var other => other % 2 == 0 ? AppendAsync() : ImportModelAsync(),
        };

    public async Task<string> TrainAsync()
    {
        await AppendAsync();
        var data = Versions[^1];
        var id = new TrainingRunId($"{name}-{data.Number}");
        await Silo.Runs.SubmitAsync(
            $$"""{ model: {{name}}, dataset: {{data.Resource.Name}}, input_features: all, output_features: [{ name: side, type: category }], model_type: trees, trees: { num_iterations: 3 } }""",
            id,
            Token
        );
        var run = await Silo.Runs.WaitAsync(id, Token);
        Assert.True(run.Version is not null, run.Error);

        var version = await Silo.Models.GetVersionAsync(
            name,
            $"{run.Version.Value.Version}",
            Token
        );
        Versions.Add(
            new(DeletionKinds.Model, name, version.Id.Version, [version.Onnx]) { TrainedOn = data }
        );
        return $"train {version.Id}";
    }

    /// <summary>Compares what a silo shows with this user's account.</summary>
    public async Task CheckAsync()
    {
        var trash = (await Silo.Deletion.ListTrashAsync(Token))
            .Select(entry => entry.Resource)
            .Where(each => each.Name.Split('@')[0] == name);
        Assert.Equal(_trash, trash.ToHashSet());

        foreach (var version in Versions)
        {
            var error = await Record.ExceptionAsync(() =>
                version.Resource.Kind == DeletionKinds.Model
                    ? Silo.Models.GetVersionAsync(name, $"{version.Number}", Token)
                    : Silo.Datasets.PreviewAsync(name, version.Number, cancellationToken: Token)
            );
            Assert.True(
                version.IsLive
                    ? error is null
                    : error is OrleansMlException { Status: HttpStatusCode.NotFound },
                $"{version.Resource}: {error}"
            );
        }
    }

    public async Task PurgeAllAsync()
    {
        foreach (var kind in Live.Select(version => version.Resource.Kind).Distinct())
            await DeleteAsync(new(kind, name), new() { Force = true });
        while (_trash.Count > 0)
            await PurgeAsync();
    }

    private async Task<string> AppendAsync()
    {
        var options = new DatasetImportOptions
        {
            Append =
                Live.Exists(version => version.Resource.Kind == DeletionKinds.Dataset)
                && random.Next(3) > 0,
        };
        var table = tables[
            Versions.Count(version => version.Resource.Kind == DeletionKinds.Dataset)
        ];
        var manifest = await Silo.Datasets.ImportAsync(
            name,
            [table],
            options,
            cancellationToken: Token
        );
        Versions.Add(
            new(
                DeletionKinds.Dataset,
                name,
                manifest.Id.Version,
                [.. manifest.Shards.Select(shard => shard.Artifact)]
            )
        );
        return $"import {manifest.Id}";
    }

    private async Task<string> ImportModelAsync()
    {
        var version = await Silo.Models.ImportAsync(name, Pick(models), cancellationToken: Token);
        Versions.Add(new(DeletionKinds.Model, name, version.Id.Version, [version.Onnx]));
        return $"register {version.Id}";
    }

    private Task<string> DeleteAsync()
    {
        var resource = Pick(Live).Resource;
        return DeleteAsync(
            random.Next(5) == 0 ? resource with { Name = name } : resource,
            new() { Force = random.Next(3) == 0, Purge = random.Next(4) == 0 }
        );
    }

    private async Task<string> DeleteAsync(ResourceRef resource, DeleteOptions options)
    {
        var targets = Live.FindAll(version => Covers(resource, version.Resource));
        var aliased =
            resource.Kind == DeletionKinds.Model
                ? (await Silo.Models.GetAsync(name, Token)).Aliases.Values
                : [];
        var isBlocked =
            !options.Force
            && targets.Exists(target =>
                target.IsPinned
                || aliased.Contains(target.Number)
                || Live.Exists(model => model.TrainedOn == target)
            );

        var plan = await Silo.Deletion.DeleteAsync(resource, options with { DryRun = true }, Token);
        Assert.True(plan.IsBlocked == isBlocked, $"{resource}: {string.Join(' ', plan.Notes)}");
        if (isBlocked)
        {
            var error = await Assert.ThrowsAsync<OrleansMlException>(() =>
                Silo.Deletion.DeleteAsync(resource, options, Token)
            );
            Assert.Equal(HttpStatusCode.Conflict, error.Status);
            return $"blocked {resource}";
        }

        Assert.Equal(
            plan.Resources,
            (await Silo.Deletion.DeleteAsync(resource, options, Token)).Resources
        );

        // The versions of an earlier deletion of the name become entries of their own.
        foreach (var earlier in Versions.Where(version => version.TrashedAs == resource))
            _trash.Add(earlier.TrashedAs = earlier.Resource);
        _trash.Add(resource);
        targets.ForEach(target => target.TrashedAs = resource);

        if (options.Purge)
            MarkPurged([.. _trash.Where(each => Covers(resource, each))]);
        return $"delete {resource} {options}";
    }

    private async Task<string> RestoreAsync()
    {
        var resource = Pick([.. _trash]);
        await Silo.Deletion.RestoreAsync(resource, Token);
        _trash.Remove(resource);
        Versions
            .FindAll(version => version.TrashedAs == resource)
            .ForEach(version => version.TrashedAs = null);
        return $"restore {resource}";
    }

    private async Task<string> PurgeAsync()
    {
        var resource = Pick([.. _trash]);
        var older = (await Silo.Deletion.ListTrashAsync(Token))
            .Select(entry => entry.Resource)
            .SkipWhile(each => each != resource);
        await Silo.Deletion.PurgeAsync(resource, Token);
        MarkPurged([.. older.Where(each => Covers(resource, each))]);
        return $"purge {resource}";
    }

    private async Task<string> PinAsync()
    {
        var version = Pick(Live);
        await (
            version.IsPinned
                ? Silo.Deletion.UnpinAsync(version.Resource, Token)
                : Silo.Deletion.PinAsync(version.Resource, Token)
        );
        version.IsPinned = !version.IsPinned;
        return $"pin {version.Resource}: {version.IsPinned}";
    }

    private async Task<string> CollectAsync() =>
        $"collect {(await Silo.Storage.CollectGarbageAsync(Token)).DeletedFiles}";

    private void MarkPurged(HashSet<ResourceRef> entries)
    {
        _trash.ExceptWith(entries);
        foreach (
            var version in Versions.Where(version =>
                version.TrashedAs is { } entry && entries.Contains(entry)
            )
        )
            (version.TrashedAs, version.IsPurged) = (null, true);
    }

    private bool Covers(ResourceRef resource, ResourceRef other) =>
        resource == other
        || (resource == other with { Name = name } && other.Name.Split('@')[0] == name);

    private T Pick<T>(IReadOnlyList<T> items) => items[random.Next(items.Count)];
}
