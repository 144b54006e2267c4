using System.Text.Json;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Search;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Search;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Search;

/// <summary>Stores the results of finished searches, one catalog row each, to warm-start new ones.</summary>
public sealed partial class PastSearches(
    IGrainFactory grains,
    ICatalog catalog,
    IProjects projects,
    TimeProvider time,
    ILogger<PastSearches> logger
)
{
    /// <summary>The number of recent searches to consider.</summary>
    private const int Newest = 200;

    /// <summary>Seeds a new search with the best configurations from similar datasets.</summary>
    internal async Task<SearchState> BeginAsync(
        SearchDocument document,
        DatasetManifest dataset,
        SearchState state,
        CancellationToken cancellationToken
    )
    {
        if (document.Training is not null || !document.WarmStart)
            return state;

        // The search's model is in the search's project; its dataset may be shared from another.
        var project = projects.OwnerOf(state.Model);
        var rows = await catalog.ListAsync(
            new CatalogQuery(CatalogKinds.Found, [], projects.Qualify(project, ""), Limit: Newest),
            cancellationToken
        );
        var nearest = PastSearch.Nearest(
            rows.Where(row => projects.OwnerOf(row.Key) == project)
                .Select(row =>
                    JsonSerializer.Deserialize<PastSearch>(row.Summary, ContractsJson.Options)!
                ),
            dataset.Id.Name,
            SearchSubject.TraitsOf(document, dataset, state)
        );
        return nearest.Count == 0
            ? state
            : state with
            {
                Past = nearest
                    .SelectMany(search => search.Best)
                    .GroupBy(space => space.Key)
                    .ToDictionary(
                        space => space.Key,
                        space =>
                            (IReadOnlyList<IReadOnlyDictionary<string, string>>)
                                [.. space.Select(best => best.Value)]
                    ),
                Notes =
                [
                    .. state.Notes,
                    $"The search was warm-started with the best hyperparameters found on similar datasets: {string.Join(" and ", nearest.Select(search => $"'{search.Dataset}'"))}.",
                ],
            };
    }

    /// <summary>Saves a search's results. A failure here does not fail the search, whose model already exists.</summary>
    internal async Task AddAsync(
        string search,
        SearchDocument document,
        SearchState state,
        IEnumerable<SearchTrial> ranked,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await KeepAsync(search, document, state, ranked, cancellationToken);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            LogNotKept(search, error);
        }
    }

    private async Task KeepAsync(
        string search,
        SearchDocument document,
        SearchState state,
        IEnumerable<SearchTrial> ranked,
        CancellationToken cancellationToken
    )
    {
        if (
            document.Training is not null
            || await SearchRows.FindAsync(grains, state, cancellationToken) is not { } dataset
        )
            return;
        await catalog.UpsertAsync(
            new CatalogEntry(
                CatalogKinds.Found,
                search,
                "",
                time.GetUtcNow(),
                JsonSerializer.Serialize(
                    new PastSearch(
                        dataset.Id.Name,
                        SearchSubject.TraitsOf(document, dataset, state),
                        ranked
                            .GroupBy(trial => trial.Space)
                            .ToDictionary(space => space.Key, space => space.First().Values)
                    ),
                    ContractsJson.Options
                )
            ),
            cancellationToken
        );
    }

    [LoggerMessage(
        LogLevel.Warning,
        "Search {Search}: the results could not be saved, so they cannot warm-start later searches on similar datasets."
    )]
    private partial void LogNotKept(string search, Exception error);
}
