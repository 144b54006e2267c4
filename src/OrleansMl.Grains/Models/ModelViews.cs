using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Operations;

namespace OrleansMl.Grains.Models;

/// <summary>Read-only projections of a model's state.</summary>
internal static class ModelViews
{
    private const string Latest = "latest";

    public static ModelSnapshot ToSnapshot(this ModelState state, string name) =>
        new()
        {
            Name = name,
            LatestVersion = state.LastVersion,
            Aliases = state.Aliases,
            History = state.History,
            CreatedAt = state.CreatedAt,
            IsPipeline = state.IsPipeline,
            Shared = state.Shared,
            RowClasses = state.RowClasses is { } classes
                ? classes with
                {
                    Earlier = classes
                        .Earlier.Where(each => state.Deleted?.Contains(each.Version) != true)
                        .ToArray(),
                }
                : null,
            Review = state.Review,
            Proposals = state.Proposals,
            Suspensions = state.Suspensions,
            StoredVersions = state.Stored,
            DeletedVersions = state.Deleted,
        };

    public static CatalogChange ToCatalogChange(this ModelState state, string name)
    {
        if (!state.Exists())
            return CatalogChange.Remove(CatalogKinds.Model, name);

        int[] pending =
        [
            .. state.Proposals.Where(each => each.IsApproved is null).Select(each => each.Version),
        ];
        return CatalogChange.Upsert(
            CatalogPublisher.Row(
                CatalogKinds.Model,
                name,
                state.IsPipeline ? CatalogKinds.PipelineStatus : "",
                state.CreatedAt,
                new ModelSummary
                {
                    Name = name,
                    LatestVersion = state.LastVersion,
                    Aliases = state.Aliases,
                    CreatedAt = state.CreatedAt,
                    UpdatedAt = state.UpdatedAt,
                    IsPipeline = state.IsPipeline,
                    PendingVersions = pending.Length > 0 ? pending : null,
                }
            )
        );
    }

    /// <summary>Resolves a version number, an alias or <c>latest</c>. An empty reference means the champion, or else the newest version.</summary>
    public static int? Resolve(ModelSnapshot model, string reference)
    {
        // A stored version resolves too, so that reading it explains why it cannot be used.
        int? newest =
            model.LatestVersion > 0
                ? model.LatestVersion
                : model.Versions().Max(number => (int?)number);
        return reference switch
        {
            null or "" => ModelAliases.Find(model.Aliases, PromotionPolicy.ChampionAlias) ?? newest,
            Latest => newest,
            _ when int.TryParse(
                    reference,
                    NumberStyles.None,
                    CultureInfo.InvariantCulture,
                    out var number
                ) => model.HasVersion(number) ? number : null,
            _ => ModelAliases.Find(model.Aliases, reference),
        };
    }

    public static void RequireVersion(this ModelState state, string name, int version)
    {
        var model = state.ToSnapshot(name);
        if (model.HasVersion(version))
            return;

        throw new NotFoundException(
            model.DeletedVersions?.Contains(version) == true
                ? model.ExplainNotServable(version)
                : $"Model '{name}' has no version {version}; its versions are 1 to {model.NextVersion() - 1}."
        );
    }
}
