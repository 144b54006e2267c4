using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Privacy;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Privacy;
using OrleansMl.Grains.Operations;

namespace OrleansMl.Grains.Datasets;

/// <summary>Read-only projections of a dataset's state, without the statistics that a private dataset must hide.</summary>
internal static class DatasetViews
{
    /// <summary>The newest version that is not blocked.</summary>
    public static DatasetVersionEntry? Newest(this DatasetState state) =>
        state.Versions.LastOrDefault(entry => entry.Verdict is not { IsBlocked: true });

    /// <summary>The policy while the dataset is private; otherwise null.</summary>
    public static PrivacyPolicy? ActivePolicy(this DatasetState state) =>
        state.Privacy is { IsPrivate: true } privacy ? privacy.Policy : null;

    public static DatasetSnapshot ToSnapshot(this DatasetState state, string name) =>
        new()
        {
            Name = name,
            LatestVersion = state.Newest()?.Version ?? 0,
            Versions = [.. state.Versions.Select(entry => entry.Version)],
            Holds = state.Holds,
            Privacy = state.Privacy,
            Expectations = state.Expectations,
            PersonalColumns = state.PersonalColumns,
            Verdicts = state.ActivePolicy() is null
                ? [.. state.Versions.Select(entry => entry.Verdict).OfType<DatasetVerdict>()]
                : [],
        };

    public static CatalogChange ToCatalogChange(this DatasetState state, string name)
    {
        if (state.Versions is not [.., var last])
            return new CatalogChange(CatalogKinds.Dataset, name, null);

        var newest = state.Newest() ?? last;
        int[] blocked =
        [
            .. state
                .Versions.Where(entry => entry.Verdict is { IsBlocked: true })
                .Select(entry => entry.Version),
        ];
        return CatalogChange.Upsert(
            CatalogPublisher.Row(
                CatalogKinds.Dataset,
                name,
                "",
                state.CreatedAt,
                state.Conceal(
                    new DatasetSummary
                    {
                        Name = name,
                        LatestVersion = newest.Version,
                        Versions = state.Versions.Count,
                        Rows = newest.Rows,
                        Bytes = newest.Bytes,
                        Columns = newest.Columns,
                        Splits = newest.Splits,
                        Source = newest.Source,
                        CreatedAt = state.CreatedAt,
                        UpdatedAt = newest.CreatedAt,
                        BlockedVersions = blocked.Length > 0 ? blocked : null,
                    }
                )
            )
        );
    }

    public static DatasetManifest Conceal(this DatasetState state, DatasetManifest manifest) =>
        state.ActivePolicy() is { } policy
            ? PrivacyPolicies.ToPublicView(manifest, policy)
            : manifest;

    private static DatasetSummary Conceal(this DatasetState state, DatasetSummary summary) =>
        state.ActivePolicy() is { } policy
            ? new DatasetSummary
            {
                Name = summary.Name,
                LatestVersion = summary.LatestVersion,
                Versions = summary.Versions,
                Rows = policy.Rows ?? 0,
                Bytes = 0,
                Columns = summary.Columns,
                CreatedAt = summary.CreatedAt,
                UpdatedAt = summary.UpdatedAt,
                IsPrivate = true,
            }
            : summary;
}
