using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Gateway.Datasets;
using OrleansMl.Gateway.Operations;
using OrleansMl.Services.Projects;

namespace OrleansMl.Console.Datasets;

/// <summary>The dataset and the version that a page's address names.</summary>
/// <param name="Snapshot">The dataset, without the names of resources that the viewer may not read.</param>
/// <param name="Version">The version's manifest; of a private dataset, the public view, which has no shards or statistics.</param>
public sealed record OpenedDataset(DatasetSnapshot Snapshot, DatasetManifest Version)
{
    internal string Name => Snapshot.Name;

    internal int Number => Version.Id.Version;

    internal bool IsPrivate => Version.Policy is not null;

    internal DatasetVerdict? Verdict => VerdictOf(Number);

    /// <summary>Opens the version in the query, or else the newest that is not blocked, or else the newest.</summary>
    internal static async Task<OpenedDataset> OpenAsync(HttpContext context)
    {
        var name = QueryReading.Name($"{context.Request.RouteValues["name"]}", "dataset");
        var snapshot = await context.Grain<IDatasetGrain>(name).GetAsync(context.RequestAborted);
        if (snapshot is not { Versions: [.., var last] })
            throw new NotFoundException($"Dataset '{name}' was not found.");

        var newest = snapshot.LatestVersion > 0 ? snapshot.LatestVersion : last;
        var number = QueryReading.Integer(context.Request, "version", newest, 1, int.MaxValue);
        return new(
            DatasetEndpoints.HideHolders(snapshot, context),
            await ReadVersionAsync(context, name, number)
        );
    }

    internal static async Task<DatasetManifest> ReadVersionAsync(
        HttpContext context,
        string name,
        int number
    ) =>
        await context
            .Grain<IDatasetGrain>(name)
            .DescribeVersionAsync(number, context.RequestAborted)
        ?? throw new NotFoundException($"Dataset version {name}@{number} was not found.");

    internal DatasetVerdict? VerdictOf(int version) =>
        Snapshot.Verdicts.FirstOrDefault(verdict => verdict.Version == version);

    /// <summary>Returns the address of one of the version's pages, such as <c>/rows</c>.</summary>
    internal string Link(string page = "", int? version = null) =>
        $"datasets/{Name}{page}?version={version ?? Number}";

    internal string RowsLink(string condition) =>
        $"{Link("/rows")}&where={Uri.EscapeDataString(condition)}";

    internal string ColumnLink(DatasetColumn column) =>
        $"{Link("/column")}&column={Uri.EscapeDataString(column.Name)}";

    /// <summary>Describes a version in a list of choices.</summary>
    internal string Describe(int version) =>
        version switch
        {
            _ when VerdictOf(version) is { IsBlocked: true } => $"{version} (blocked)",
            _ when version == Snapshot.LatestVersion => $"{version} (latest)",
            _ => $"{version}",
        };
}
